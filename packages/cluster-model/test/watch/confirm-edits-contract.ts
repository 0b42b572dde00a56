import { setTimeout as delay } from 'node:timers/promises'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { confirmEdits, serveConfirmations } from '../../src/watch/confirm-edits.js'
import { addServer, initCluster } from '../../src/edit/edit-cluster.js'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { watchCluster } from '../../src/watch/watch-cluster.js'
import { interceptTree } from '../edit/intercept-tree.js'
import type { TreeBackend } from '../tree-backends.js'

export function describeConfirmations(backend: TreeBackend): void {
  describe('confirmations', () => {
    let admin: ClusterTree
    /** What a daemon waits for before it reads the servers. */
    let stall: () => Promise<void>

    beforeEach(async () => {
      stall = () => Promise.resolve()
      admin = await backend.open()
      await initCluster(admin, { queueKey: 'q', queueServers: [] })
    })

    async function startDaemon() {
      const beforeRead = (path: string) => (path === '/servers-map' ? stall() : Promise.resolve())
      const tree = interceptTree(await backend.open(), { beforeRead })
      const watch = await watchCluster(tree)
      onTestFinished(() => watch.close())
      return { watch, stop: await serveConfirmations(tree, watch) }
    }

    const edit = (id: string) => addServer(admin, { id, url: `http://host:${id}`, ifExists: 'refuse' })

    test('arrive when every daemon has the edit in its snapshot, however slowly it reads', async () => {
      const daemons = [await startDaemon(), await startDaemon()]
      stall = () => delay(150)
      for (const id of ['1', '2']) {
        await edit(id)
        expect(await confirmEdits(admin, { timeoutMs: 30_000 })).toEqual([])
        expect(daemons.map(({ watch }) => watch.snapshot.servers.has(id))).toEqual([true, true])
      }
      for (const { stop } of daemons) await stop()
      expect(await admin.children('/model-readers')).toEqual([])
    })

    test('that do not arrive cause a warning that names the process', async () => {
      const { stop } = await startDaemon()
      stall = () => new Promise(() => {})
      await edit('1')
      const warning = expect.stringMatching(`process ${process.pid} on .* did not confirm`) as string
      expect(await confirmEdits(admin, { timeoutMs: 100 })).toEqual([warning])
      expect(await confirmEdits(admin, { timeoutMs: 2 ** 30, signal: AbortSignal.abort() })).toEqual([
        warning,
      ])
      await stop()
      expect(await confirmEdits(admin)).toEqual([])
      await admin.close()
      expect(await confirmEdits(admin)).toEqual([expect.stringContaining('could not confirm')])
    })
  })
}
