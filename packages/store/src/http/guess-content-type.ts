// Finds the content type of a blob if its sender did not give one.
import { guessContentType } from '@backpack/protocol'
import { isMediaType } from '../engine/blob/put-rules.js'

/** curl sends this type with --data unless told otherwise. It says nothing about the data. */
const formType = 'application/x-www-form-urlencoded'

/** Clients send these if they do not know the type: Android for a shared picture, and clients of S3. */
const vagueType = /^(?:[^/]+\/\*|binary\/octet-stream)$/i

/** The last type that needed no guess. Most photos of one sender have the same type. */
let lastClear: string | undefined

/** Returns the type to store: the given one if it can be used, otherwise a guess from the name. */
export function contentTypeFor(name: string, given = ''): string | undefined {
  if (given === lastClear) return given
  const type = given.split(';', 1)[0]?.trim() ?? ''
  if (!isMediaType(given) || type.toLowerCase() === formType) return guessContentType(name)
  if (vagueType.test(type)) return guessContentType(name) ?? given
  lastClear = given
  return given
}
