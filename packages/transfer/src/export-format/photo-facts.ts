// Everything that a store knows of a photo besides its data, as JSON. Both forms of an export use it.
import * as z from 'zod'
import type { PhotoInfo } from '../photo-info.js'
import { formatChecksum, formatVersion } from '@backpack/protocol'

export interface PhotoFacts {
  readonly name: string
  readonly sizeBytes: number
  /** Null if the photo has none. */
  readonly contentType: string | null
  readonly version: string
  /** CRC-32 of the data, eight hex digits. */
  readonly checksum: string
  readonly modifiedAt: string
  /** By lower-case name. Each character of a value is one byte, as in HTTP. */
  readonly headers?: Readonly<Record<string, string>>
  readonly expiresAt?: string
}

export function factsOf(info: PhotoInfo): PhotoFacts {
  const { name, sizeBytes, contentType, version, checksum, modifiedAtMs, headers, expiresAtMs } = info
  return {
    name,
    sizeBytes,
    contentType: contentType ?? null,
    version: formatVersion(version),
    checksum: formatChecksum(checksum),
    modifiedAt: new Date(modifiedAtMs).toISOString(),
    ...(headers !== undefined && { headers }),
    ...(expiresAtMs !== undefined && { expiresAt: new Date(expiresAtMs).toISOString() }),
  }
}

const timeSchema = z.string().transform((text) => Date.parse(text))

/** Exports of earlier releases have no headers and no expiry. */
export const factsSchema = z
  .object({
    name: z.string(),
    sizeBytes: z.int().min(0),
    contentType: z.string().nullable(),
    checksum: z.string().regex(/^[0-9a-f]{8}$/),
    modifiedAt: timeSchema,
    headers: z.record(z.string(), z.string()).optional(),
    expiresAt: timeSchema.refine((ms) => !Number.isNaN(ms)).optional(),
  })
  .transform(
    ({ name, sizeBytes, contentType, checksum, modifiedAt, headers, expiresAt }): ReadFacts => ({
      name,
      sizeBytes,
      contentType: contentType ?? undefined,
      checksum: Number.parseInt(checksum, 16),
      modifiedAtMs: modifiedAt,
      headers,
      expiresAtMs: expiresAt,
    }),
  )

/** What an export records about a photo, in the store's representation. */
export type ReadFacts = Pick<
  PhotoInfo,
  'name' | 'sizeBytes' | 'contentType' | 'checksum' | 'modifiedAtMs' | 'headers' | 'expiresAtMs'
>
