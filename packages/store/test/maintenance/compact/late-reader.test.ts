// A volume may grow, or be removed, while a reader is about to access it.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { type DiskFiles, nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import { openStore } from '../../helpers/open-store.js'
import { skippableTime } from '../../helpers/test-time.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'
import { volumePath } from '../../helpers/volume-on-disk.js'

const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

/** Real files. Any reader of the index log of volume 1 waits for `gate.open`. */
function filesWithGate(gate: { open: Promise<void> }): DiskFiles {
  return {
    ...nodeDiskFiles,
    async open(path, flags) {
      const file = await nodeDiskFiles.open(path, flags)
      if (!path.endsWith('00000001.index')) return file
      return {
        read: async (buffer, position) => {
          await gate.open
          return file.read(buffer, position)
        },
        readSync: (buffer, position) => file.readSync(buffer, position),
        write: (buffers, position) => file.write(buffers, position),
        truncate: (sizeBytes) => file.truncate(sizeBytes),
        dataSync: () => file.dataSync(),
        size: () => file.size(),
        close: () => file.close(),
      }
    },
  }
}

test('uploads that arrive while a volume is measured do not count as garbage', async () => {
  const gate = { open: Promise.resolve() }
  const store = await openStore({ files: filesWithGate(gate) })
  await store.put('first', bodyOf('first'))
  let uploads = 0
  const upload = async () => void (await store.put(`${uploads++}`, bodyOf('later')))
  Object.defineProperty(gate, 'open', { get: upload })
  expect((await store.compact({ garbageRatioMin: 0.01, dryRun: true })).volumes).toEqual([])
  expect(uploads).toBeGreaterThan(0)
})

test('a compaction that reaches a volume after its removal harms no other file', async () => {
  const path = temporaryDirectory()
  const skip = skippableTime('clock', 'timers')
  const gate = { open: Promise.resolve() }
  const store = await openStore({
    path,
    files: filesWithGate(gate),
    volumeBytesMax: 12_000,
    compactGraceMs: 3_600_000,
  })
  for (const name of ['1', '2', '3', '4', '5']) await store.put(name, bodyOf(name))
  await store.delete('3')
  await store.delete('4')
  expect((await store.compact()).volumes).toMatchObject([{ volumeId: 2 }])
  let go = () => {}
  gate.open = new Promise((resolve) => {
    go = resolve
  })
  const late = store.compact()
  vi.setSystemTime(Date.now() + 3_600_000)
  await skip(1_000)
  await until(() => !existsSync(volumePath(path, 2)), 'the volume is gone')
  // These take the descriptors that are free now.
  for (let number = 10; number < 30; number++) await store.put(`${number}`, bodyOf(`${number}`))
  go()
  await late
  for (let number = 30; number < 40; number++) await store.put(`${number}`, bodyOf(`${number}`))
  for (let number = 10; number < 40; number++)
    expect((await store.get(`${number}`))?.data.equals(bodyOf(`${number}`)), `${number}`).toBe(true)
  await store.close()
  const again = await openStore({ path })
  for (let number = 10; number < 40; number++)
    expect((await again.get(`${number}`))?.data.equals(bodyOf(`${number}`)), `${number}`).toBe(true)
})

test('a volume is removed once, though its index log cannot be read to the end after that', async () => {
  const path = temporaryDirectory()
  const files = new FaultyDisk()
  const store = await openStore({ path, files, standalone: true })
  await store.put('a', bodyOf('a'))
  await store.put('b', bodyOf('b'))
  await store.delete('a')
  await store.compact()
  await store.put('b', bodyOf('newer'))
  files.fails = (operation, file) => operation === 'read' && !existsSync(file)
  await store.compact()
  expect(existsSync(volumePath(path, 2))).toBe(false)
  expect(existsSync(join(path, 'retired.json'))).toBe(false)
  expect((await store.get('b'))?.data.equals(bodyOf('newer'))).toBe(true)
})
