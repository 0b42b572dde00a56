// @module-tag linux
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { contentOf, VolumeBuilder } from '@backpack/test-cluster/volume-builder'
import { existsSync, writeFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { IndexWorker } from '../../src/indexes/index-worker.js'
import type { Store } from '../../src/store.js'
import { openStore } from '../helpers/open-store.js'
import { workersOf } from '../names/workers-of.js'

/** Its index logs have more than 64 MiB. */
async function largeStorePath(): Promise<string> {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  const volume = new VolumeBuilder(path, 100)
  const content = contentOf(Buffer.from('photo'))
  for (let number = 0; number < 68_000; number++)
    volume.add({ name: `photo-${number}`.padEnd(1_000, '.'), atMs: 1e12, content })
  volume.close()
  return path
}

test.skipIf(getPriority() >= 10)(
  'after long work, listings continue without a failure in a process of normal priority',
  { tags: 'may-skip' },
  async () => {
    const paths = [temporaryDirectory(), await largeStorePath()]
    const witnesses = paths.map((path) => join(path, 'names/level/witness'))
    const closedAt: number[] = []
    const { close } = IndexWorker.prototype
    const spy = vi.spyOn(IndexWorker.prototype, 'close').mockImplementation(function (this: IndexWorker) {
      closedAt.push(...paths.flatMap((path) => workersOf(path)).map((pid) => getPriority(pid)))
      // A rebuild would remove them.
      for (const witness of witnesses) writeFileSync(witness, '')
      return close.call(this)
    })
    onTestFinished(() => spy.mockRestore())

    for (const work of ['building', 'verifying']) {
      closedAt.length = 0
      const stores = await Promise.all(paths.map((path) => openStore({ path, nameIndex: true })))
      const small = stores[0] as Store
      const hasMoved = () => {
        if (closedAt.length === 0) return false
        const pids = paths.flatMap((path) => workersOf(path))
        return pids.length === 2 && pids.every((pid) => getPriority(pid) === getPriority())
      }
      for (let number = 0; !hasMoved(); number++) {
        const name = `${work}-${number}`
        await small.put(name, Buffer.from('photo'))
        expect(await small.list({ prefix: name })).toMatchObject([{ name }])
      }
      expect(new Set(closedAt), work).toEqual(new Set([10]))
      for (const store of stores) expect((await store.stats()).nameIndex.state).toBe('ready')
      expect(await stores[1]!.list({ prefix: 'photo-67999' })).toHaveLength(1)
      const pids = new Set(paths.flatMap((path) => workersOf(path)))
      expect([...pids].map((pid) => getPriority(pid))).toEqual([getPriority()])
      expect(witnesses.filter(existsSync)).toEqual(witnesses)
      await Promise.all(stores.map((store) => store.close()))
    }
  },
)
