// A photo as a line of JSON. In the list beside exported files, a photo has a line if its name is not the path, if its
// content type is not the one implied by its name, if it has headers, an expiry or attributes, or if its name is hidden. Pure.
import { parseJson } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { guessContentType, formatChecksum, formatVersion } from '@backpack/protocol'
import { md5In, type ObjectAttributes, type PhotoInfo } from '../photo-metadata.js'
import { isHidden } from '../hidden-files.js'
import { escapedSegments } from './export-path.js'

/** File systems store file times with a granularity of up to two seconds. */
export const timeStepMs = 2_000

/** Everything that a store knows of a photo besides its data, as JSON. Both forms of an export use it. */
interface PhotoJson {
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
  /** Only from a bucket. */
  readonly attributes?: ObjectAttributes
}

export function photoJsonOf(info: PhotoInfo): PhotoJson {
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
    ...(info.attributes !== undefined && { attributes: info.attributes }),
  }
}

const timeSchema = z.string().transform((text) => Date.parse(text))

const attributesSchema = z.object({
  etag: z.string().optional(),
  modifiedAtMs: z.int().optional(),
  checksum: z
    .object({ algorithm: z.string(), type: z.enum(['FULL_OBJECT', 'COMPOSITE']), value: z.string() })
    .optional(),
  tags: z.record(z.string(), z.string()).optional(),
  isPublic: z.boolean().optional(),
})

/** Exports written by 1.0.0 have no headers and no expiry. */
export const photoJsonSchema = z
  .object({
    name: z.string(),
    sizeBytes: z.int().min(0),
    contentType: z.string().nullable(),
    checksum: z.string().regex(/^[0-9a-f]{8}$/),
    modifiedAt: timeSchema,
    headers: z.record(z.string(), z.string()).optional(),
    expiresAt: timeSchema.refine((ms) => !Number.isNaN(ms)).optional(),
    attributes: attributesSchema.optional(),
  })
  .transform(
    ({
      name,
      sizeBytes,
      contentType,
      checksum,
      modifiedAt,
      headers,
      expiresAt,
      attributes,
    }): ExportedInfo => ({
      name,
      sizeBytes,
      contentType: contentType ?? undefined,
      checksum: Number.parseInt(checksum, 16),
      modifiedAtMs: modifiedAt,
      headers,
      expiresAtMs: expiresAt,
      ...(attributes !== undefined && { attributes }),
    }),
  )

/** What an export records about a photo, in the store's representation. */
export type ExportedInfo = Pick<
  PhotoInfo,
  | 'name'
  | 'sizeBytes'
  | 'contentType'
  | 'checksum'
  | 'modifiedAtMs'
  | 'headers'
  | 'expiresAtMs'
  | 'attributes'
>

export interface ListedPhoto {
  readonly name: string
  /** Below the target, with slashes. */
  readonly path: string
  /** Undefined in a list written by 1.0.0, which has names only. */
  readonly info: ExportedInfo | undefined
}

/** Whether a photo has metadata that its file, under its own name, cannot hold. An import takes a hidden file only if it has a line. */
export function needsLine({ name, contentType, headers, expiresAtMs, ...info }: ExportedInfo): boolean {
  const hasExplicitType = contentType !== undefined && contentType !== guessContentType(name)
  const { etag, modifiedAtMs = info.modifiedAtMs, checksum, tags = {} } = info.attributes ?? {}
  // An import computes the MD5 again, and takes the date from the file.
  const hasAttributes =
    (etag !== undefined && md5In(etag) === undefined) ||
    modifiedAtMs !== info.modifiedAtMs ||
    checksum !== undefined ||
    info.attributes?.isPublic !== undefined ||
    Object.keys(tags).length > 0
  return (
    hasExplicitType || headers !== undefined || expiresAtMs !== undefined || hasAttributes || isHidden(name)
  )
}

/** Whether a line, or the lack of one, gives an import the metadata of this photo. */
export function recordsMetadata(listed: ExportedInfo | undefined, photo: ExportedInfo): boolean {
  if (listed === undefined) return !needsLine(photo)
  // As JSON, so that undefined fields do not count.
  const [one, other] = [listed, photo].map(({ contentType, headers, expiresAtMs, attributes }) =>
    parseJson(JSON.stringify({ contentType, headers, expiresAtMs, attributes })),
  )
  return isDeepStrictEqual(one, other)
}

/** `escaped` says why the name is not the path. */
export function listLine(info: PhotoInfo, escaped?: string): string {
  const place =
    escaped === undefined ? undefined : { path: escapedSegments(info.name).join('/'), reason: escaped }
  return JSON.stringify({ ...photoJsonOf(info), ...place })
}

/** Returns undefined for what no export has written. Anybody can write such a file, so only an export's own paths are accepted. */
export function parseListLine(line: string): ListedPhoto | undefined {
  const value = parseJson(line)
  const path = pathIn(value)
  if (path === undefined) return undefined
  const { name } = value as { name: string }
  const info = photoJsonSchema.safeParse(value).data
  if (path === name ? info === undefined : path !== escapedSegments(name).join('/')) return undefined
  return { name, path, info }
}

/** Returns the path in a line without further validation, because a list can have a hundred million of them. */
export function pathOfLine(line: string): string | undefined {
  return pathIn(parseJson(line))
}

function pathIn(value: unknown): string | undefined {
  const { name, path = name } = (value ?? {}) as { name?: unknown; path?: unknown }
  return typeof name === 'string' && typeof path === 'string' ? path : undefined
}
