// Reads the two documents that a service sends to an import or export: a page of ListObjectsV2, and an error. Pure.
import { TransferError } from '@backpack/transfer'
import { childrenOf, parseXml, textOf, type XmlElement } from '../../../coordinator/src/api/s3/wire/read-xml.js'
import { checksumIn, md5In } from './response-facts.js'
import type { ListedFacts } from './listed-source.js'

export interface S3Page {
  readonly objects: readonly ListedFacts[]
  /** The token for the next page. */
  readonly next: string | undefined
}

/** Throws READ_FAILED for anything but a whole page, because what is missing in it would be left out silently. */
export async function readS3Page(text: string): Promise<S3Page> {
  const xml = await parseXml(Buffer.from(text), 'ListBucketResult').catch(() => undefined)
  if (xml === undefined) throw noListing()
  const isEncoded = textOf(xml, 'EncodingType') === 'url'
  const objects = childrenOf(xml, 'Contents').map((entry): ListedFacts => {
    const key = required(entry, 'Key')
    const etag = textOf(entry, 'ETag')?.replace(/^[^"]+$/, '"$&"')
    return {
      name: isEncoded ? decodeURIComponent(key.replaceAll('+', ' ')) : key,
      sizeBytes: Number(required(entry, 'Size')),
      // Many services report whole seconds. So it may have been written until the end of this one.
      modifiedAtMs: endOf(Date.parse(required(entry, 'LastModified'))),
      etag,
      checksum: checksumIn(etag),
      md5: md5In(etag),
    }
  })
  return {
    objects,
    next: textOf(xml, 'IsTruncated') === 'true' ? required(xml, 'NextContinuationToken') : undefined,
  }
}

export async function s3Error(status: number, text: string): Promise<TransferError> {
  const xml = await parseXml(Buffer.from(text), 'Error').catch(() => undefined)
  const code = status === 412 ? 'PRECONDITION_FAILED' : ((xml && textOf(xml, 'Code')) ?? 'REQUEST_REFUSED')
  return new TransferError(
    code,
    `${(xml && textOf(xml, 'Message')) ?? 'The S3 service refuses'} [HTTP ${status}]`,
  )
}

function endOf(ms: number): number {
  return ms % 1000 === 0 ? ms + 999 : ms
}

function required(xml: XmlElement, element: string): string {
  const text = textOf(xml, element)
  if (text === undefined) throw noListing()
  return text
}

function noListing(): TransferError {
  return new TransferError('READ_FAILED', 'The answer of the endpoint is not a listing of S3 (ListObjectsV2)')
}
