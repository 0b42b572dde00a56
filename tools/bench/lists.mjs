// Small functions on lists.

/** Throws instead of returning undefined. @template T @param {T | undefined} value */
export function required(value) {
  if (value === undefined) throw new Error('a required value is missing')
  return value
}

/** @param {number} count */
export const range = (count, first = 0) => Array.from({ length: count }, (_, at) => first + at)

/** @param {number[]} values */
export const sum = (values) => values.reduce((total, value) => total + value, 0)

/** @template T @param {number} atOnce @param {readonly T[]} items @param {(item: T) => Promise<unknown>} work */
export async function inParallel(atOnce, items, work) {
  const queue = items.values()
  const worker = async () => {
    for (const item of queue) await work(item)
  }
  await Promise.all(range(atOnce).map(worker))
}

/** Calls `work` so many times, one after the other. @template T @param {number} times @param {() => Promise<T>} work */
export async function repeat(times, work) {
  const results = []
  while (results.length < times) results.push(await work())
  return results
}
