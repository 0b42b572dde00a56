// Compares the metadata of an object with what a fetch would store. See docs/reference/moves.md#comparing-metadata.
import type { BucketOrigin } from '@backpack/cluster-model'
import { headersToStore, sortedTags, withoutMeasurements } from '@backpack/protocol'
import type { SourceItem } from '@backpack/transfer'
import { isDeepStrictEqual } from 'node:util'
import { bucketOf } from '../../consistency/current-bucket.js'
import { isPublicObject } from '../../object-attributes.js'
import { arrivesPublic, setsAcls } from '../../origin-reader.js'
import type { BucketWriteScope } from '../objects/bucket-scope.js'
import type { Photo } from '../objects/bucket.js'
import { metadataOfItem } from './store-fetched.js'

/** These types say nothing about a photo, so the stored one may be more accurate. */
const vagueType = /^[^/]*$|\/(?:\*|octet-stream|x-www-form-urlencoded)/i

/** For an entry of a listing. False for a plain file, which has no type, headers or tags of its own. */
export function hasMetadata(listed: SourceItem): boolean {
  return listed.load !== undefined || listed.isExported === true
}

/** Names what differs. `described` is the complete item, and undefined for a plain file. Throws HEADERS_INVALID. */
export function metadataDifferences(
  { scope, setting }: { readonly scope: BucketWriteScope; readonly setting: BucketOrigin },
  photo: Photo,
  described: SourceItem | undefined,
): string[] {
  const bucket = bucketOf(scope)
  const { contentType = '', headers, attributes } = described ? metadataOfItem(scope, described) : {}
  const takesAcls = setsAcls(setting) && bucket.objectAcls !== undefined
  const secondsOf = (ms = Infinity) => Math.ceil(ms / 1_000)
  // A response header has whole seconds.
  const isRedated = Math.abs((attributes?.modifiedAtMs ?? 0) - (photo.attributes?.modifiedAtMs ?? 0)) >= 1_000
  const wanted = withoutMeasurements(headersToStore(headers ?? {}) ?? {})
  const stored = withoutMeasurements(photo.headers ?? {})
  const differsIn = (name: string) => {
    // Some services generate this header for each response.
    if (name === 'expires' && name in stored && !isRedated) return false
    // An option of an import may have added a header such as Cache-Control.
    if (!(name in wanted)) return isRedated || name.startsWith('x-amz-meta-')
    return wanted[name] !== stored[name]
  }
  const checks = {
    ACL: takesAcls && arrivesPublic(setting, described) !== isPublicObject(bucket, photo),
    tags:
      attributes?.tags !== undefined &&
      !isDeepStrictEqual(sortedTags(attributes.tags), sortedTags(photo.attributes?.tags)),
    // A bucket that accepts only images finds the type itself.
    'content type':
      bucket.acceptedImages === undefined &&
      !vagueType.test(contentType) &&
      contentType !== photo.contentType,
    headers: headers !== undefined && Object.keys({ ...wanted, ...stored }).some(differsIn),
    expiry: secondsOf(described?.expiresAtMs) !== secondsOf(photo.expiresAtMs),
  }
  return Object.entries(checks).flatMap(([what, differs]) => (differs ? what : []))
}
