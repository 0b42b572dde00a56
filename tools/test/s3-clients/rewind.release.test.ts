// A server with default options loses its photos to the AWS CLI, is compacted, and gets them back with one command.
// @module-tag aws-cli
import { findCommand, runAsTyped } from '@backpack/test-cluster/page-commands'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findAwsCli } from '../../setup/programs.mjs'

const foreignVariable = /^(AWS_(?!ACCESS_KEY_ID|SECRET_ACCESS_KEY)\w+|\w+_proxy)$/i

test('a rewind brings back 90 deleted photos, and then their removed bucket while the server is stopped', async () => {
  const root = temporaryDirectory()
  const env = { HOME: root, AWS_EC2_METADATA_DISABLED: 'true', AWS_DEFAULT_REGION: 'us-east-1' }
  const unset = Object.keys(process.env).filter((name) => foreignVariable.test(name) && !(name in env))
  let url = ''
  let key = { accessKey: '', secretKey: '' }
  const type = (command: string) =>
    runAsTyped(command, {
      root,
      env: { ...env, AWS_ACCESS_KEY_ID: key.accessKey, AWS_SECRET_ACCESS_KEY: key.secretKey },
    })
  const aws = (args: string) =>
    type(
      [...unset.map((name) => `unset ${name}`), `'${findAwsCli()}' ${args} --endpoint-url ${url}`].join('\n'),
    )
  async function start() {
    const server = startCommand('backpack', ['start', 'data', '--port', '0'], { cwd: root })
    url = (await server.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/))[1]!
    return server
  }
  async function createKey(args: string): Promise<void> {
    key = JSON.parse(await type(`npx backpack key create ${args} --json`)) as typeof key
  }
  /** Trash is no garbage. Emptying that of another bucket makes compaction remove the volume that has the photos. */
  async function compact(): Promise<void> {
    const volumes = () =>
      fs.readdirSync(join(root, 'data/store-1/volumes')).filter((name) => name.endsWith('.volume'))
    for (const method of ['PUT', 'DELETE'])
      expect((await fetch(`${url}/scratch/a`, { method, body: method === 'PUT' ? 'a' : null })).ok).toBe(true)
    const before = volumes()
    await type('npx backpack trash empty scratch --yes')
    // The server's own compaction may be running.
    await until(
      () => type('npx backpack compact --min-garbage 1').then(Boolean),
      'the server is compacted',
      180_000,
    )
    expect(volumes()).not.toEqual(expect.arrayContaining(before))
  }
  /** A time after everything that has happened, and before everything that follows. */
  async function now(): Promise<string> {
    const timeMs = Date.now()
    await until(() => Date.now() > timeMs, 'the clock has advanced')
    return new Date(timeMs).toISOString()
  }
  const list = () =>
    aws('s3api list-objects-v2 --bucket photos --query "Contents[].[Key,ETag,Size,LastModified]"')
  const rewindTo = (time: string) =>
    type(findCommand('server/deletion.md', '--yes').replace(/--to ("[^"]*"|\S+)/, `--to ${time}`))

  fs.mkdirSync(join(root, 'pictures/2026'), { recursive: true })
  // The AWS CLI uploads the first one in parts.
  for (let at = 0; at < 90; at++)
    fs.writeFileSync(
      join(root, `pictures/2026/Kätzchen ${at}.jpg`),
      randomBytes(at === 0 ? 9_000_000 : 20_000),
    )
  const server = await start()
  await type('npx backpack bucket add scratch')
  await createKey('app --admin --bucket photos')
  await type("npx backpack bucket allow scratch '*' --write")
  await aws('s3 sync pictures s3://photos')
  const original = await list()
  expect(JSON.parse(original)).toHaveLength(90)

  const beforeDeletion = await now()
  await aws('s3 rm --recursive s3://photos')
  await compact()
  expect(await type(findCommand('server/deletion.md', 'trash list'))).toContain('90 versions')
  expect(await rewindTo(beforeDeletion)).toContain('Rewound photos: 90 restored.')
  expect(await list()).toBe(original)

  const beforeRemoval = await now()
  await aws('s3 rb --force s3://photos')
  await compact()
  server.kill('SIGTERM')
  await server.ended()
  expect(await rewindTo(beforeRemoval)).toContain('Rewound photos: 90 restored.')
  await start()
  await expect(list()).rejects.toThrow('AccessDenied')
  await createKey('reader --bucket photos')
  expect(await list()).toBe(original)
  await aws('s3 sync s3://photos back')
  await type('diff -r pictures back')
})
