// The objects and folders that the user has selected. Pure.
import type { Selection } from '@backpack/console'
import * as z from 'zod'

const entriesMax = 10_000

export const nameSchema = z.string().max(1_024, 'a key may have at most 1,024 bytes')
const namesSchema = z.array(nameSchema).max(entriesMax)

const entriesShape = { keys: namesSchema, prefixes: namesSchema }

export const selectionSchema = z.strictObject({
  folder: nameSchema,
  ...entriesShape,
  except: z.strictObject(entriesShape).optional(),
})

export function matcherOf({ folder, keys, prefixes, except }: Selection): (name: string) => boolean {
  const isExcepted = except && matcherOf({ folder, ...except })
  const exact = new Set(keys)
  const starts = new Set(prefixes)
  const lengths = [...new Set(prefixes.map(({ length }) => length))]
  return (name) => {
    const rest = name.slice(folder.length)
    return (
      name.startsWith(folder) &&
      (exact.has(rest) || lengths.some((end) => starts.has(rest.slice(0, end)))) &&
      isExcepted?.(name) !== true
    )
  }
}

/** The narrowest prefix that is certain to contain the selection. */
export function prefixOf({ folder, keys, prefixes }: Selection): string {
  return keys.length + prefixes.length === 1 ? folder + (keys[0] ?? prefixes[0]) : folder
}
