// A small compaction is interrupted at each of its system calls. faults/compaction.release.test.ts does the same with large stores under load.
import { expect, test } from 'vitest'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { checkDirectory } from '../../../src/maintenance/check/check-directory.js'
import { copyStore, expectContents, fillStore } from '../../helpers/filled-store.js'
import { KillableFiles } from '../../helpers/killable-files.js'
import { LosingDisk } from '../../helpers/losing-disk.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'

skipDirectoryLocks()

const all = { garbageRatioMin: 0.01 }

test.each(['kill', 'power cut'])('a %s at any system call of a compaction loses nothing', async (fault) => {
  const { path: original, contents } = await fillStore()
  let calls = 0
  for (let isComplete = false; !isComplete;) {
    let path = copyStore(original)
    const disk = new LosingDisk(path)
    const files = new KillableFiles(disk)
    const store = await openStore({ path, files })
    files.killAfter(++calls)
    await store.compact(all).catch((error: unknown) => expect(files.killed, String(error)).toBe(true))
    isComplete = !files.killed
    files.killAfter(0)
    await store.close()
    if (fault === 'power cut') {
      path = temporaryDirectory()
      // Alternately, all unsynced writes are lost, or a random part of them.
      disk.powerCut(path, isComplete || calls % 2 === 0 ? undefined : new SeededRandom(calls))
    }
    const again = await openStore({ path })
    await expectContents(again, contents)
    await again.compact(all)
    await expectContents(again, contents)
    await again.close()
    const { problems, volumes } = await checkDirectory(path)
    expect(problems, `call ${calls}`).toEqual([])
    expect(
      volumes.map(({ volumeId }) => volumeId),
      `call ${calls}`,
    ).not.toContain(1)
  }
  expect(calls).toBeGreaterThan(5)
})
