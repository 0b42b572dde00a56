import { TestServer } from '@backpack/test-cluster/test-server'
import { renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from '../start/s3-client.js'
import { key, keyVariables, started } from '../start/started.js'
import { damage, daysAgo, Machine } from './machine.js'
import { credentials, newKey } from './off-site/minio.js'

const drawing = (colour: string) =>
  `<svg xmlns="http://www.w3.org/2000/svg" width="80" height="8"><path d="M0 0h80v8H0" fill="${colour}"/></svg>`

test('a required mark must exist, and a restored server draws it although its file is gone', async () => {
  const machine = new Machine()
  const { root, directory } = machine
  const [config, logo] = [join(root, 'images.yaml'), join(root, 'logo.svg')]
  const limits = { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 }
  writeFileSync(config, JSON.stringify({ marks: { proof: { file: 'logo.svg', tile: true } }, limits }))
  writeFileSync(logo, drawing('crimson'))
  const server = await new TestServer({
    directory,
    args: ['--images-config', config],
    env: keyVariables,
  }).start()
  await server.untilReady()
  await s3Client(server.url, key).status('PUT', '/photos/a', drawing('teal'))
  const requireMark = (mark: string) =>
    server.attempt('bucket', 'variants', 'photos', '--widths=80', `--mark=${mark}`)
  const refusal = { code: 2, stderr: expect.stringContaining('no watermark prof. Use proof') as unknown }
  expect(await requireMark('proof')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('fail with') as unknown,
  })
  expect(await requireMark('prof')).toMatchObject(refusal)
  expect(await server.attempt('bucket', 'variants', 'photos', 'w=80&mark=prof', '--no-mark')).toMatchObject(
    refusal,
  )
  const variantOf = async ({ url }: TestServer) => {
    await expect.poll(async () => (await fetch(`${url}/photos/a?w=80`, { method: 'HEAD' })).status).toBe(200)
    return Buffer.from(await (await fetch(`${url}/photos/a?w=80`)).arrayBuffer())
  }
  const marked = await variantOf(server)
  await server.stop()
  expect(await requireMark('prof')).toMatchObject(refusal)

  await machine.backUp(daysAgo(2))
  damage(machine.target, 'crimson')
  await machine.restore({ endsWith: 'problems' })
  expect((await machine.backUp({ args: ['--verify'] })).notes.join()).toContain('Repaired')

  const remote = await started({ accessKey: key.accessKeyId, secretKey: key.secretAccessKey })
  const offSite = Object.assign(new Machine(), { directory, target: 's3://photos/backup' })
  const env = { ...credentials, AWS_ENDPOINT_URL: remote.url, BACKPACK_BACKUP_KEY: newKey() }
  await offSite.backUp({ env, args: ['--split'] })
  for (const file of [logo, config]) rmSync(file)
  expect((await offSite.backUp({ env })).notes.join()).toContain('keeps its earlier copy')
  damage(machine.target, 'crimson')
  expect((await machine.backUp({ args: ['--verify'], endsWith: 'problems' })).problems.join()).toMatch(
    /the backup lacks it.*affects only its watermarks/,
  )

  const [first, moved] = [join(root, 'restored'), join(root, 'moved')]
  const { stdout } = await new TestServer({ env }).command('restore', offSite.target, first, '--json')
  const { startCommand, startNotes } = JSON.parse(stdout) as { startCommand: string; startNotes: string[] }
  expect(startNotes).toEqual([])
  renameSync(first, moved)
  const args = startCommand.replaceAll(first, moved).replace(' --port 0', '').split(' ').slice(3)
  expect(await variantOf(await new TestServer({ directory: moved, args }).start())).toEqual(marked)
})
