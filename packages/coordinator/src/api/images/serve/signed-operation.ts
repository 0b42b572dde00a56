// Decides whether an S3 signature was made for reading the object that the image server would serve. Pure.
import type { Target } from '../../common/target.js'
import { variantParameters } from '../variant.js'

/** `x-amz-` covers the signature itself and the headers that SDKs move into a link. */
const getObjectPrefix = /^(?:x-amz-|response-)/i
/** With another value, these select something other than the whole current object. */
const getObjectValues: ReadonlyMap<string, readonly string[]> = new Map([
  ['x-id', ['GetObject', 'HeadObject']],
  ['versionId', ['null', '']],
  ['partNumber', ['1']],
])

/** Whether a parameter selects a variant, and can therefore be added to a signed link. */
export function isVariantParameter(name: string): boolean {
  return variantParameters.has(name) || name === 'size' || name === 's'
}

/**
 * ListParts, GetObjectAcl and others are GET requests for the same path, and differ only in a parameter. S3 gets new ones, so every
 * parameter must be on an allow-list.
 */
export function isGetObject(target: Target): boolean {
  return target.parameters.every(
    ([name, value]) =>
      isVariantParameter(name) ||
      name === 'v' ||
      getObjectPrefix.test(name) ||
      getObjectValues.get(name)?.includes(value) === true,
  )
}
