import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { type DiskFiles, nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import { Store } from '../../../src/index.js'
import { HistoryBounds } from '../../../src/replication/history-bounds.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const log = { info() {}, warn() {}, error() {} }
const markerOf = (path: string) => join(path, 'volumes', '00000000.index.history.tmp')
const identityOf = (path: string, suffix = '') =>
  JSON.parse(readFileSync(join(path, `store.json${suffix}`), 'utf8')) as { formatVersion: number }
const keptSinceMs = (path: string) => HistoryBounds.readOwn({ files: nodeDiskFiles, path, log })?.keptSinceMs

/** Without the marker, the store was last opened by 1.2.0. */
async function formerStore({ hasMarker }: { hasMarker: boolean }): Promise<string> {
  const path = temporaryDirectory()
  await using store = await Store.open({ path })
  await store.put('a', Buffer.from('photo'))
  await store.close()
  writeFileSync(join(path, 'store.json'), JSON.stringify({ ...identityOf(path), formatVersion: 2 }))
  if (hasMarker) writeFileSync(markerOf(path), '')
  return path
}

test.each([true, false])(
  'a migration that is killed at any step is repeated (marker: %s)',
  async (hasMarker) => {
    let kills = 0
    for (let isKilled = true; isKilled; kills++) {
      const path = await formerStore({ hasMarker })
      const [identity, volume] = [identityOf(path), readFileSync(volumePath(path, 1))]
      let callsLeft = kills
      const step =
        <Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
        (...args: Args) =>
          callsLeft-- <= 0 ? Promise.reject(new Error('killed')) : call(...args)
      const files: DiskFiles = {
        ...nodeDiskFiles,
        open: step((...args) => nodeDiskFiles.open(...args)),
        rename: step((...args) => nodeDiskFiles.rename(...args)),
        remove: step((...args) => nodeDiskFiles.remove(...args)),
        syncDirectory: step((...args) => nodeDiskFiles.syncDirectory(...args)),
      }
      await expect(Store.open({ path, files })).rejects.toThrow('killed')
      isKilled = identityOf(path).formatVersion === 2 || existsSync(markerOf(path))
      await (await Store.open({ path })).close()
      expect(identityOf(path)).toEqual({ ...identity, formatVersion: 3 })
      expect(identityOf(path, '.before-upgrade')).toEqual(identity)
      expect(existsSync(markerOf(path))).toBe(false)
      expect(readFileSync(volumePath(path, 1))).toEqual(volume)
      expect(keptSinceMs(path) === 0).toBe(hasMarker)
    }
    expect(kills).toBeGreaterThan(4)
  },
)

test.each([{ readOnly: true }, { migrates: false }])(
  'a store that is opened with %o keeps its format',
  async (options) => {
    const path = await formerStore({ hasMarker: true })
    await (await Store.open({ path, ...options })).close()
    expect([identityOf(path).formatVersion, existsSync(markerOf(path)), keptSinceMs(path)]).toEqual([
      2,
      true,
      0,
    ])
  },
)

test('a backup does not trust the history of a store that 1.2.0 has opened', async () => {
  expect(keptSinceMs(await formerStore({ hasMarker: false }))).toBeUndefined()
})
