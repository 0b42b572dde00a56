// Reads the options --header and --expire-after.
import { durationArgument } from '@backpack/command-line'
import { type BlobHeaders, expirySecondsMax, headersToStore, messageOf } from '@backpack/protocol'
import * as z from 'zod'
import type { PhotoMetadata } from '../photo-metadata.js'

const headerPattern = /^([^\s:]+):\s*(\S.*)$/s

const headersArgument = z.union([z.string(), z.array(z.string())]).transform((given, context) => {
  let headers: BlobHeaders = {}
  for (const [index, text] of [given].flat().entries()) {
    const added = addHeader(headers, text)
    // With an index, the message is shown also if the option is given several times.
    if (typeof added === 'string') context.addIssue({ code: 'custom', message: added, path: [index] })
    else headers = added
  }
  return headers
})

/** Returns all headers, or the problem of this one. */
function addHeader(headers: BlobHeaders, text: string): BlobHeaders | string {
  const [, given, value = ''] = headerPattern.exec(text) ?? []
  if (given === undefined) return "must be 'Name: value', such as 'Cache-Control: max-age=3600'"
  const name = given.toLowerCase()
  if (name in headers) return `${given} is given more than once`
  // As curl does it: the bytes of the terminal are those of the header.
  const added = { ...headers, [name]: Buffer.from(value.trimEnd()).toString('latin1') }
  try {
    headersToStore(added)
    return added
  } catch (error) {
    return messageOf(error)
  }
}

const expireAfterArgument = durationArgument
  .refine((ms) => ms > 0, 'must be longer than 0')
  .refine(
    (ms) => Date.now() + ms <= expirySecondsMax * 1000,
    'the expiry time must not be later than the year 2106',
  )

/** Commands spread this into their schema. */
export const metadataArguments = {
  header: headersArgument.optional(),
  expireAfter: expireAfterArgument.optional(),
}

export function metadataOf({
  header: headers = {},
  expireAfter: afterMs,
}: {
  header?: BlobHeaders | undefined
  expireAfter?: number | undefined
}): PhotoMetadata {
  return { headers, expiry: afterMs === undefined ? undefined : { afterMs } }
}
