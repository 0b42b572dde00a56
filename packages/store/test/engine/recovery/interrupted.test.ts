// A few writes are interrupted at each of their system calls. faults/power-cut.test.ts does the same with concurrent random writes.
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store } from '../../../src/index.js'
import { ExpectedBlobs, problemsOf } from '../../helpers/expected-blobs.js'
import { KillableFiles } from '../../helpers/killable-files.js'
import { LosingDisk } from '../../helpers/losing-disk.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'

skipDirectoryLocks()

/** Without data, the name is deleted. The overwrite needs a second volume. */
const writes: readonly (readonly [string, Buffer | undefined])[] = [
  ['a', Buffer.alloc(1_500, 'old')],
  ['b', Buffer.alloc(1_500, 'b')],
  ['a', Buffer.alloc(1_500, 'new')],
  ['b', undefined],
]

async function writeAll(store: Store, expected: ExpectedBlobs): Promise<void> {
  for (const [name, data] of writes) {
    const attempt = expected.begin(name, data)
    const { version } = await (data === undefined ? store.delete(name) : store.put(name, data))
    expected.acknowledge(name, attempt, version as bigint)
  }
}

test.each([
  ['a power cut', false],
  ['a kill, followed by a recovery and a power cut,', true],
])('%s at any system call loses nothing that was acknowledged or served', async (_, recoversFirst) => {
  let calls = 0
  for (let isComplete = false; !isComplete;) {
    const [path, after] = [temporaryDirectory(), temporaryDirectory()]
    const expected = new ExpectedBlobs()
    const disk = new LosingDisk(path)
    const files = new KillableFiles(disk)
    const store = await openStore({ path, files, volumeBytesMax: 4_096, flushIntervalMs: 60_000 })
    files.killAfter(++calls)
    await writeAll(store, expected).catch((error: unknown) => expect(files.killed, String(error)).toBe(true))
    isComplete = !files.killed
    files.killAfter(0)
    await store.close()
    if (recoversFirst) {
      const recovered = await openStore({ path, files: disk })
      expect(await problemsOf(recovered, expected, `killed at call ${calls}`)).toEqual([])
    }
    disk.powerCut(after)
    const again = await openStore({ path: after })
    expect(await problemsOf(again, expected, `power cut at call ${calls}`)).toEqual([])
  }
  expect(calls).toBeGreaterThan(2 * writes.length)
})
