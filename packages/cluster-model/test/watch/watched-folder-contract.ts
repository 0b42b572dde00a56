import { until } from '@backpack/test-cluster/until'
import { describe, expect, test } from 'vitest'
import { WatchedFolder } from '../../src/watch/watched-folder.js'
import { epochRecordCodec } from '../../src/znode-codec.js'
import type { TreeBackend } from '../tree-backends.js'

export function describeWatchedFolders(backend: TreeBackend): void {
  describe('a watched folder', () => {
    test('follows added, changed and removed children, and omits unreadable ones', async () => {
      const tree = await backend.open()
      const other = await backend.open()
      const folder = new WatchedFolder(tree, '/lineage', epochRecordCodec)
      const runs = async () => [...(await folder.read())].map(([name, { run }]) => `${name}=${run}`).join(' ')
      expect(await runs()).toBe('')
      await other.create('/lineage', Buffer.alloc(0))
      await other.create('/lineage/1', epochRecordCodec.encode({ run: 'a' }))
      await other.create('/lineage/2', Buffer.from('{'))
      await until(async () => (await runs()) === '1=a', 'the child is there')
      await other.set('/lineage/1', epochRecordCodec.encode({ run: 'b' }), 0)
      await other.set('/lineage/2', epochRecordCodec.encode({ run: 'c' }), 0)
      await until(async () => (await runs()) === '1=b 2=c', 'both are read again')
      await other.remove('/lineage/1')
      await until(async () => (await runs()) === '2=c', 'one has gone')
      await tree.close()
      expect(await runs()).toBe('2=c')
      folder.close()
    })
  })
}
