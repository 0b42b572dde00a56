// Turns a blob of a 2013 store into an item to import, or into the reason why it cannot be imported.
import { StoreError } from '../../errors.js'
import { encodeNewName } from '../../engine/volume/blob-name.js'
import { guessContentType } from '@backpack/protocol'
import { type Finding, showBytes, type SourceRefusal } from '@backpack/transfer'
import { type DataFiles2013, decodeRawName, formatLocation, type Location2013 } from './data-files.js'

export interface Blob2013 {
  /** The raw request target after its slash. */
  readonly raw: Buffer
  readonly location: Location2013
}

export function originOf({ raw, location }: Blob2013): string {
  return `${showBytes(raw)} (${formatLocation(location)})`
}

export function refuse2013(origin: string, reason: string): SourceRefusal {
  return { kind: 'refusal', origin, outcome: 'failed', reason }
}

/** The content type is a guess from the name, because the 2013 store did not keep content types. */
export function findingOf(blob: Blob2013, files: DataFiles2013): Finding {
  const origin = originOf(blob)
  const name = decodeRawName(blob.raw)
  if (name === undefined) return refuse2013(origin, 'its name does not decode to UTF-8')
  try {
    encodeNewName(name)
  } catch (error) {
    if (error instanceof StoreError) return refuse2013(origin, error.message)
    throw error
  }
  const problem = files.problemOf(blob.location)
  if (problem !== undefined) return refuse2013(origin, problem)
  return {
    kind: 'item',
    origin,
    name,
    sizeBytes: blob.location.lengthBytes,
    contentType: guessContentType(name),
    open: () => files.read(blob.location),
  }
}

/** If the names of two blobs decode to the same name, only the later blob can be kept. `laterOrigin` says which one that is. */
export function refuseCollision(earlier: Blob2013, laterOrigin: string): SourceRefusal {
  const reason = `its name decodes to the same as that of ${laterOrigin}, which is later and is imported instead`
  return refuse2013(originOf(earlier), reason)
}
