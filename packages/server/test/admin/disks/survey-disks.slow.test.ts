import { type ClusterSnapshot, FileTree } from '@backpack/cluster-model'
import { startDaemon, Store } from '@backpack/store'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { surveyDisks } from '../../../src/admin/disks/survey-disks.js'

test('a busy store that needs three seconds to respond is up', async () => {
  await using store = await Store.open({ path: temporaryDirectory(), reserveBytes: 0 })
  const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0, log: pino({ level: 'silent' }) })
  const slowLink = createServer((client) => {
    const server = connect(daemon.port, '127.0.0.1').on('error', () => undefined)
    client.on('error', () => undefined).pipe(server)
    setTimeout(() => server.pipe(client), 3_000)
  })
  const place = `http://127.0.0.1:${await listenOnFreePort(slowLink)}`
  const snapshot = { servers: new Map(), shards: new Map() } as unknown as ClusterSnapshot
  await using tree = await FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })
  const view = { tree, snapshot, directory: '.', isRunning: true, signal: new AbortController().signal }
  const disks = await surveyDisks(view, [{ place, isLocal: false }])
  await daemon.drain()
  expect(disks).toMatchObject([{ state: 'up' }])
})
