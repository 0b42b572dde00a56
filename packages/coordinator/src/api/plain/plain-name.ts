import { checkName } from '@backpack/protocol'

/** The name if a photo can have it. Otherwise node:http says what is wrong with it. */
export function plainName(name: string | undefined): string | undefined {
  if (name === undefined) return undefined
  try {
    checkName(name)
    return name
  } catch {
    return undefined
  }
}
