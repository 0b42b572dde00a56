import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { readingInTurns, restoreInParallel } from '../../src/backup/restore-in-parallel.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'

test('disks are filled together, and the error of one is thrown when the others have stopped', async () => {
  const events: string[] = []
  const paths = ['/a/store-1', '/a/store-2', '/b/store-3', '/b/store-4']
  const restored = restoreInParallel(paths, new AbortController().signal, async (at, signal) => {
    events.push(`began ${at}`)
    if (at === 3) throw new Error('b has failed')
    if (at === 0) await once(signal, 'abort')
    await setImmediate()
    events.push(`ended ${at}`)
  })
  await expect(restored).rejects.toThrow('b has failed')
  expect(events).toEqual(['began 0', 'began 2', 'ended 2', 'began 3', 'ended 0'])
})

test('readers of a backup take turns, and get the bytes before an error', async () => {
  const directory = temporaryDirectory()
  const sizes = { a: 17 * 2 ** 20, b: 2 * 2 ** 20 }
  for (const [name, sizeBytes] of Object.entries(sizes))
    writeFileSync(join(directory, name), Buffer.alloc(sizeBytes))
  const files = directoryFiles(directory)
  let order = ''
  const { read } = readingInTurns({
    ...files,
    async *read(path) {
      for await (const chunk of files.read(path)) {
        order += path
        yield chunk
      }
      if (path === 'b') throw new Error('unreadable')
    },
  })
  const got = { a: 0, b: 0 }
  const count = async (path: 'a' | 'b') => {
    for await (const { length } of read(path)) got[path] += length
  }
  await Promise.all([count('a'), expect(count('b')).rejects.toThrow('unreadable')])
  expect([got, order]).toEqual([sizes, `${'a'.repeat(16)}bba`])
})
