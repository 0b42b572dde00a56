import { setImmediate } from 'node:timers/promises'
import { spareMemoryBytes } from './usable-machine.js'

/** V8 lets each process keep about half of this in dead buffers, and knows nothing of the others. */
const shortBytes = 128 * 1024 ** 2
const checkEveryBytes = 8 * 1024 ** 2

let collect: (() => void) | undefined
let uncheckedBytes = 0
let isCollecting = false

/** For long streams: counts buffers that will soon be dead, and frees them early while memory is short. */
export function noteGarbage(sizeBytes: number): void {
  uncheckedBytes += sizeBytes
  if (uncheckedBytes < checkEveryBytes || isCollecting) return
  uncheckedBytes = 0
  if (spareMemoryBytes() >= shortBytes) return
  isCollecting = true
  void collectGarbage().finally(() => (isCollecting = false))
}

/** Frees the buffers that nothing refers to. The process pauses meanwhile, so call it only when memory is short. */
export async function collectGarbage(): Promise<void> {
  if (collect === undefined) {
    const [v8, vm] = await Promise.all([import('node:v8'), import('node:vm')])
    v8.setFlagsFromString('--expose-gc')
    collect = vm.runInNewContext('gc') as () => void
  }
  // A destroyed pipe releases its buffers at the end of a turn of the event loop.
  for (let turn = 0; turn < 3; turn++) await setImmediate()
  collect()
  // Buffers are freed in the background, and the next collection waits for that.
  collect()
}
