// Finds the content type for a read. It tries the configured suffixes, the stored type, the extension and the first bytes.
import { fileTypeFromBuffer } from 'file-type'
import { lookup } from 'mime-types'
import { posix } from 'node:path'

export const unknownType = 'application/octet-stream'

/** How many first bytes are needed to recognise a type. */
export const sampleBytesMax = 4_100

export interface TypedSuffix {
  readonly suffix: string
  readonly type: string
}

/** Undefined if only the first bytes can tell. `suffixes` must begin with the longest; `storedType` is the store's header. */
export function namedType(
  key: string,
  storedType: string | undefined,
  suffixes: readonly TypedSuffix[],
): string | undefined {
  if (suffixes.length > 0) {
    const configured = typeOfSuffix(key, suffixes) ?? typeOfSuffix(key.toLowerCase(), suffixes)
    if (configured !== undefined) return configured
  }
  // Stores send `unknownType` for a blob without a type. An uploader who sent it did not know the type either.
  if (storedType !== undefined && storedType !== unknownType) return storedType
  const extension = posix.extname(key)
  const guess = extension !== '' && lookup(extension)
  return guess === false || guess === unknownType ? undefined : guess
}

function typeOfSuffix(key: string, suffixes: readonly TypedSuffix[]): string | undefined {
  for (const { suffix, type } of suffixes) if (key.endsWith(suffix)) return type
  return undefined
}

const harmlessKinds = /^(?:image|audio|video|font)\/(?!.*xml)/
const harmlessTypes: ReadonlySet<string> = new Set([
  'application/gzip',
  'application/pdf',
  'application/x-7z-compressed',
  'application/x-bzip2',
  'application/x-rar-compressed',
  'application/x-tar',
  'application/x-xz',
  'application/zip',
  'application/zstd',
])

/**
 * The type that the first bytes show, or `unknownType`. Never a type that a browser would run, such as markup, scripts or
 * programs, because the bytes may be made to look like one.
 */
export async function sniffedType(firstBytes: Uint8Array): Promise<string> {
  try {
    const found = await fileTypeFromBuffer(firstBytes.subarray(0, sampleBytesMax))
    const type = found?.mime
    return type !== undefined && (harmlessKinds.test(type) || harmlessTypes.has(type)) ? type : unknownType
  } catch {
    // The file is broken or cut short.
    return unknownType
  }
}
