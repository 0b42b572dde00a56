// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// Runs the commands of the manual that lead from one server to a cluster. Each machine is a directory, and its ports are free ports
// of 127.0.0.1.
import { createKey, revokeKey } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { readPage, readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { type RunningCommand, startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { mkdirSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { appKey, editModel, s3, untilCopyHas } from './servers.js'

const servers = sharedServers({ redis: 2 })
const sections = new Map([...readProcedures(), ...readPage('appendix/daemons.md')])
type Name = 'one' | 'two'

async function makeMachine() {
  const root = temporaryDirectory()
  for (const folder of ['etc/backpack/tls', 'var/lib', 'backup'])
    mkdirSync(join(root, folder), { recursive: true })
  const tls = join(root, 'etc/backpack/tls')
  const { certFile, keyFile } = makeCertificate(tls, 'tls')
  const ca = readFileSync(certFile)
  renameSync(certFile, join(tls, 'fullchain.pem'))
  renameSync(keyFile, join(tls, 'privkey.pem'))
  const ports = { store: await freePort(), plain: await freePort(), combined: await freePort() }
  const daemons = new Map<string, RunningCommand>()
  return {
    root,
    ca,
    ports,
    daemons,
    data: join(root, 'var/lib/backpack'),
    url: `https://127.0.0.1:${ports.combined}`,
  }
}

test('the page leads from one machine to a cluster, and every URL, ETag and key stays', {
  timeout: 360_000,
}, async () => {
  const machines = { one: await makeMachine(), two: await makeMachine() }
  const { one, two } = machines

  function translate(line: string, name: Name): string {
    const { root, ports } = machines[name]
    return line
      .replaceAll(/(?<= )\/(?=(?:var|etc|backup)\/)/g, `${root}/`)
      .replace(/^scp (one|two):/, (_, from: Name) => `cp ${machines[from].root}`)
      .replace('one:2181,two:2181,three:2181', servers.zooKeeper.connectString)
      .replace('one:6379,two:6379', servers.redis.map(({ address }) => address).join())
      .replace(/(one|two):10001/, (_, to: Name) => `127.0.0.1:${machines[to].ports.store}`)
      .replace(/(?<=--host )\w+(?= )|0\.0\.0\.0/, '127.0.0.1')
      .replace(/(?<= )10001\b/, String(ports.store))
      .replace(/(?<= )12001\b/, String(ports.plain))
      .replace(/(?<=[ :])12002\b/, String(ports.combined))
  }

  async function stop(name: Name, daemon: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const running = machines[name].daemons.get(daemon)
    running?.kill(signal)
    await running?.ended()
  }

  /** A daemon replaces the one of its kind on that machine. */
  async function runLine(line: string, name: Name, env: Record<string, string> = {}): Promise<string> {
    const text = translate(line, name)
    const [, daemon] = /^backpack[ -](start|serve|coordinator|replicator) /.exec(text) ?? []
    if (daemon === undefined) return runAsTyped(text, { root: machines[name].root, here: new Map(), env })
    await stop(name, daemon)
    const [command = '', ...args] = text.split(' ')
    const running = startCommand(command, args, { env })
    machines[name].daemons.set(daemon, running)
    if (command === 'backpack') await running.printed(/Ctrl-C stops it/)
    return ''
  }

  async function run(heading: string, { from = 0, to = Infinity, env = {} } = {}): Promise<string> {
    let [name, printed]: [Name, string] = ['one', '']
    for (const line of sections.get(heading)!.slice(from, to)) {
      if (line.startsWith('# On ')) name = line.slice(5) as Name
      else printed += await runLine(line, name, env)
    }
    return printed
  }

  const etags = new Map<string, string | undefined>()
  const keys = { valid: [appKey], refused: [null] as (typeof appKey | null)[] }

  /** Uploads one more photo, and reads all of them with every key. */
  async function expectUnchanged({ url, ca }: typeof one): Promise<void> {
    await until(async () => (await s3(`${url}/-/ready`, { key: null, ca })).status === 200, 'it is ready')
    const added = `/photos/${etags.size}.jpg`
    etags.set(added, (await s3(url + added, { method: 'PUT', body: added, ca })).etag)
    for (const [path, etag] of etags) {
      for (const key of keys.valid)
        expect(await s3(url + path, { key, ca })).toEqual({ status: 200, etag, body: path })
      for (const key of keys.refused) expect((await s3(url + path, { key, ca })).status).toBe(403)
    }
    expect((await s3(`${url}/photos`, { ca })).body.match(/<Key>/g)).toHaveLength(etags.size)
  }

  await run('Adding a machine to a server', {
    to: 2,
    env: { BACKPACK_ACCESS_KEY: appKey.accessKey, BACKPACK_SECRET_KEY: appKey.secretKey },
  })
  await expectUnchanged(one)
  await run('Backing up a server')
  await expectUnchanged(one)

  expect(await run('Adding a machine to a server', { from: 2 })).toContain('can become the data directory')
  const [later, leaked] = ['later-key', 'leaked-key'].map((accessKey) => ({
    accessKey,
    secretKey: `the secret of ${accessKey}`,
  }))
  await editModel(one.data, async (tree) => {
    const create = ({ accessKey, secretKey }: typeof appKey) =>
      createKey(tree, { accessKey, secretKey: new Secret(secretKey), buckets: ['photos'] })
    await create(leaked!)
    await untilCopyHas(two.data, 'leaked-key')
    await revokeKey(tree, { accessKey: 'leaked-key' })
    await create(later!)
  })
  await untilCopyHas(two.data, 'later-key')
  await until(
    async () => (await s3(`${one.url}/photos/0.jpg`, { key: later!, ca: one.ca })).status === 200,
    'the key works',
  )
  keys.valid.push(later!)
  keys.refused.push(leaked!)
  await expectUnchanged(one)

  await stop('one', 'start', 'SIGKILL')
  await stop('two', 'serve')
  await run('Failing over to a replica')
  await expectUnchanged(two)

  await runLine(sections.get('Backing up a server')!.at(-1)!, 'two')

  // The old services start again on both machines.
  const [, oldStart = '', , , oldServe = ''] = sections.get('Adding a machine to a server')!
  await stop('two', 'start')
  await expect(runLine(oldServe, 'two')).rejects.toThrow('is the data directory of a server since')
  const newStart = sections.get('Failing over to a replica')!.at(-1)!
  await expect(
    runLine(`${newStart} --cluster-secret-file /etc/backpack/cluster-secret`, 'two'),
  ).rejects.toThrow('has taken over from')
  // Its store is even at the address that the old server knows.
  await runLine(`${newStart} --store-port 10001`, 'two')
  await runLine(oldStart, 'one')
  await s3(`${one.url}/photos/stray.jpg`, { method: 'PUT', body: 'stray', ca: one.ca })
  await s3(`${one.url}/photos/0.jpg`, { method: 'DELETE', ca: one.ca })
  await one.daemons.get('start')!.printed(/Problem: \S+ may have outdated buckets and keys/)
  await expectUnchanged(two)
  await stop('one', 'start')

  await run('Reusing the failed machine as a replica')
  await expectUnchanged(two)

  await stop('two', 'start')
  const heading = 'Migrating to separate daemons'
  const printed = await run(heading, { to: 2 })
  const commands = [...printed.matchAll(/^ {2}(backpack.*)/gm)].map(([, line]) => translate(line!, 'two'))
  expect(commands).toEqual(
    sections
      .get(heading)!
      .slice(3)
      .map((line) => translate(line, 'two').replace(/ --tls-cert.*/, '')),
  )
  await run(heading, { from: 2 })
  await expectUnchanged(two)
  await stop('two', 'serve', 'SIGKILL')
  await expectUnchanged(two)
})
