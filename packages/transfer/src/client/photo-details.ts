// What is said of a photo that is sent, besides its content type: its headers and its end.
import {
  type BlobHeaders,
  detailsHeader,
  expireAfterHeader,
  expiresAtHeader,
  headersToKeep,
} from '@backpack/protocol'
import type { PhotoInfo } from '../photo-info.js'

/** `afterMs` counts from the moment at which the store takes the photo. */
export type PhotoEnd = { readonly atMs: number } | { readonly afterMs: number }

export interface PhotoDetails {
  readonly headers: BlobHeaders
  readonly end: PhotoEnd | undefined
}

export const noDetails: PhotoDetails = { headers: {}, end: undefined }

/** Whether a stored photo lacks something of this. What else it has does not matter. Throws HEADERS_INVALID. */
export function lacksDetails(
  { headers: present = {}, expiresAtMs }: Pick<PhotoInfo, 'headers' | 'expiresAtMs'>,
  { headers, end }: PhotoDetails,
): boolean {
  const lacksHeader = Object.entries(headersToKeep(headers) ?? {}).some(
    ([name, value]) => present[name] !== value,
  )
  if (lacksHeader || end === undefined) return lacksHeader
  // `afterMs` would give another time in every run of the same command.
  return 'afterMs' in end ? expiresAtMs === undefined : expiresAtMs !== wholeSeconds(end.atMs) * 1000
}

/** The headers of a PUT that say it. */
export function headersOf({ headers, end }: PhotoDetails): Readonly<Record<string, string>> {
  if (end === undefined) return headers
  return 'afterMs' in end
    ? { ...headers, [expireAfterHeader]: `${wholeSeconds(end.afterMs)}s` }
    : { ...headers, [expiresAtHeader]: new Date(wholeSeconds(end.atMs) * 1000).toUTCString() }
}

type AnswerHeaders = Readonly<Record<string, string | string[] | undefined>>

/** Whether the answer to a PUT is from a store of an earlier release, which drops headers and ends without a word. */
export function hasDropped({ headers, end }: PhotoDetails, answer: AnswerHeaders): boolean {
  const said = end !== undefined || headersToKeep(headers) !== undefined
  return said && answer[detailsHeader.toLowerCase()] === undefined && answer['x-backpack-shard'] === undefined
}

export const droppedText =
  'This store is of an earlier release. It has stored the photo without its headers and its end: upgrade it, and send the photo again'

function wholeSeconds(ms: number): number {
  return Math.ceil(ms / 1000)
}
