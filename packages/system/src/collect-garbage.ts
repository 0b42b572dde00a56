import { setImmediate } from 'node:timers/promises'
import { spareMemoryBytes } from './usable-machine.js'

/** V8 lets each process keep about half of this in dead buffers, and knows nothing of the others. */
const shortBytes = 128 * 1024 ** 2
const checkEveryBytes = 8 * 1024 ** 2

let uncheckedBytes = 0
let isCollecting = false
let loading: Promise<NodeJS.GCFunction> | undefined

/**
 * For long streams: counts buffers that will soon be dead, and frees them early. V8 would wait until some tens of megabytes start a full
 * collection, which costs more than the stream itself. Collecting the young generation is cheap. While memory is short, all is collected.
 */
export function noteGarbage(sizeBytes: number): void {
  uncheckedBytes += sizeBytes
  if (uncheckedBytes < checkEveryBytes || isCollecting) return
  uncheckedBytes = 0
  isCollecting = true
  const collected =
    spareMemoryBytes() < shortBytes ? collectGarbage() : collector().then((gc) => gc({ type: 'minor' }))
  void collected.finally(() => (isCollecting = false))
}

/** It does not use lazily(), which rejects during a shortage. These modules need no file, and the collector is needed most then. */
function collector(): Promise<NodeJS.GCFunction> {
  return (loading ??= Promise.all([import('node:v8'), import('node:vm')]).then(([v8, vm]) => {
    v8.setFlagsFromString('--expose-gc')
    return vm.runInNewContext('gc') as NodeJS.GCFunction
  }))
}

/** Frees the buffers that nothing refers to. The process pauses meanwhile, so call it only when memory is short. */
export async function collectGarbage(): Promise<void> {
  const collect = await collector()
  // A destroyed pipe releases its buffers at the end of a turn of the event loop.
  for (let turn = 0; turn < 3; turn++) await setImmediate()
  collect()
  // Buffers are freed in the background, and the next collection waits for that.
  collect()
}
