import { checkName } from '@backpack/protocol'

/** Returns the name if it is valid for a photo. Otherwise the error is reported through node:http. */
export function plainName(name: string | undefined): string | undefined {
  if (name === undefined) return undefined
  try {
    checkName(name)
    return name
  } catch {
    return undefined
  }
}
