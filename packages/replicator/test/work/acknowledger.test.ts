import { expect, test } from 'vitest'
import { Acknowledger } from '../../src/work/settle-task.js'

test('tasks that finish while a batch is in flight form the next batch, and each gets its own result', async () => {
  const batches: (readonly string[])[] = []
  const responses: ((error?: Error) => void)[] = []
  const acknowledger = new Acknowledger({
    complete: (ids) => {
      batches.push(ids)
      return new Promise((resolve, reject) => {
        responses.push((error) => (error === undefined ? resolve() : reject(error)))
      })
    },
  })
  const first = acknowledger.complete('a')
  await new Promise(setImmediate)
  const second = [acknowledger.complete('b'), acknowledger.complete('c')]
  await new Promise(setImmediate)
  expect(batches).toEqual([['a']])
  responses[0]?.(new Error('away'))
  await expect(first).rejects.toThrow('away')
  await new Promise(setImmediate)
  expect(batches).toEqual([['a'], ['b', 'c']])
  responses[1]?.()
  await Promise.all(second)
})
