// Reads a store whose volumes may have lost data.
import type { Store, StoreError } from '../../src/index.js'

/** The text of a blob, 'absent', or the code of the error. */
export function readText(store: Store, name: string): Promise<string> {
  return store.get(name).then(
    (blob) => blob?.data.toString() ?? 'absent',
    (error: unknown) => (error as StoreError).code,
  )
}

/** The sorted names of all pages. */
export async function lostNames(store: Store, limit = 3): Promise<string[]> {
  const names: string[] = []
  let after: string | undefined
  do {
    const { losses, next } = await store.losses.page({ after, limit })
    names.push(...losses.map(({ name }) => name))
    after = next
  } while (after !== undefined)
  return names.sort()
}
