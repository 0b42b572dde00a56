// A line of the list beside exported files. A photo has one if its file does not record everything: if its name is not the path, if its
// content type is not the one implied by its name, or if it has headers or an expiry. Pure.
import type { PhotoInfo } from '../photo-info.js'
import { guessContentType } from '@backpack/protocol'
import { escapedSegments } from './export-path.js'
import { factsOf, factsSchema, type ReadFacts } from './photo-facts.js'

export interface ListedPhoto {
  readonly name: string
  /** Below the target, with slashes. */
  readonly path: string
  /** Undefined in the list of an earlier release, which has names only. */
  readonly facts: ReadFacts | undefined
}

/** Whether a photo has metadata that its file, under its own name, cannot hold. */
export function needsLine({ name, contentType, headers, expiresAtMs }: ReadFacts): boolean {
  const hasExplicitType = contentType !== undefined && contentType !== guessContentType(name)
  return hasExplicitType || headers !== undefined || expiresAtMs !== undefined
}

/** `escaped` says why the name is not the path. */
export function listLine(info: PhotoInfo, escaped?: string): string {
  const place =
    escaped === undefined ? undefined : { path: escapedSegments(info.name).join('/'), reason: escaped }
  return JSON.stringify({ ...factsOf(info), ...place })
}

/** Returns undefined for what no export has written. Anybody can write such a file, so only an export's own paths are accepted. */
export function parseListLine(line: string): ListedPhoto | undefined {
  const value = parseJson(line)
  const path = pathIn(value)
  if (path === undefined) return undefined
  const { name } = value as { name: string }
  const facts = factsSchema.safeParse(value).data
  if (path === name ? facts === undefined : path !== escapedSegments(name).join('/')) return undefined
  return { name, path, facts }
}

/** Returns the path in a line without further validation, because a list can have a hundred million of them. */
export function pathOfLine(line: string): string | undefined {
  return pathIn(parseJson(line))
}

function pathIn(value: unknown): string | undefined {
  const { name, path = name } = (value ?? {}) as { name?: unknown; path?: unknown }
  return typeof name === 'string' && typeof path === 'string' ? path : undefined
}

/** An interrupted export may leave half a line. */
function parseJson(line: string): unknown {
  try {
    return JSON.parse(line) as unknown
  } catch {
    return undefined
  }
}
