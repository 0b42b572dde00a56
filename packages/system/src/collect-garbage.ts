import { setImmediate } from 'node:timers/promises'

let collect: (() => void) | undefined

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
