// S3 services keep metadata that a bucket cannot. An import stores the bytes without it, and says so. Pure.
import { faultOfTags, objectTagsMax, sortedTags, withoutMeasurements } from '@backpack/protocol'
import type { AdaptedMetadata, ObjectMetadata } from '@backpack/transfer'
import { isStorableEtag } from '../../object-attributes.js'
import { isReservedHeader } from '../objects/photo-of.js'

/** Stores refuse these: a form, more than 255 bytes, and anything but printable ASCII. */
const refusedType = /^multipart\/form-data|^.{256}|[^\u0020-\u007e]/is
/** The clock of the source may be ahead by this much. */
const aheadMsMax = 86_400_000

/** If the caller `measures` images, the measurements of the source are left out, because they may describe other bytes. */
export function storableMetadata(
  metadata: ObjectMetadata,
  nowMs: number,
  { measures, hasAcls }: { readonly measures: boolean; readonly hasAcls: boolean },
): AdaptedMetadata {
  const dropped: string[] = []
  const ifValid = <Value>(value: Value | undefined, isValid: (value: Value) => boolean, what: string) => {
    if (value === undefined || isValid(value)) return value
    dropped.push(what)
    return undefined
  }
  const { etag, modifiedAtMs, checksum, tags } = metadata.attributes ?? {}
  const trusted = measures ? withoutMeasurements(metadata.headers) : metadata.headers
  // Without a ThumbHash, these headers are an application's own, and it may miss them.
  if (!('x-amz-meta-image-thumbhash' in metadata.headers))
    for (const name of Object.keys(metadata.headers))
      if (!(name in trusted)) dropped.push(`${name} (reserved for measurements)`)
  const headers = Object.entries(trusted).filter(([name, value]) => {
    // An ACL would replace any value under its name. Stores trim the values.
    const isReserved = isReservedHeader(name.toLowerCase(), hasAcls ? undefined : value.trim())
    if (isReserved) dropped.push(`header ${name}`)
    return !isReserved
  })
  const contentType = ifValid(metadata.contentType, (type) => !refusedType.test(type), 'content type')
  const validTags = sortedTags(tags).filter(
    (tag, at) =>
      ifValid(tag, () => at < objectTagsMax && faultOfTags([tag]) === undefined, `tag ${tag[0]}`) !==
      undefined,
  )
  const attributes = {
    etag: ifValid(etag, isStorableEtag, 'ETag'),
    modifiedAtMs: ifValid(modifiedAtMs, (ms) => ms >= 0 && ms <= nowMs + aheadMsMax, 'modification time'),
    checksum,
    tags: tags && Object.fromEntries(validTags),
  }
  const note = dropped.length === 0 ? undefined : `a bucket cannot store its ${dropped.join(', ')}`
  return { contentType, headers: Object.fromEntries(headers), expiry: metadata.expiry, attributes, note }
}
