// Reads a file that a command is given, or standard input for `-`. Secrets are given this way, never as arguments.
import { CliError } from '@backpack/command-line'
import { Secret } from '@backpack/protocol'
import {
  decodeText,
  TextError,
  secretBytesMax,
  secretFileBytesMax,
  secretLinesOf,
  whyNoSecret,
} from '@backpack/system'
import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'

/** Returns the text, as decodeText() does. Throws CliError if it is longer than `bytesMax` or is no text, and the errors of reading. */
export async function readInput(
  file: string,
  { bytesMax, replaces = false }: { readonly bytesMax: number; readonly replaces?: boolean },
): Promise<string> {
  const source: Readable = file === '-' ? process.stdin : createReadStream(file)
  const chunks: Buffer[] = []
  let sizeBytes = 0
  for await (const chunk of source as AsyncIterable<Buffer>) {
    sizeBytes += chunk.length
    if (sizeBytes > bytesMax) throw new CliError(`${nameOfInput(file)} has more than ${bytesMax} bytes.`)
    chunks.push(chunk)
  }
  try {
    return decodeText(Buffer.concat(chunks), { replaces })
  } catch (cause) {
    if (!(cause instanceof TextError)) throw cause
    throw new CliError(`${nameOfInput(file)}: ${cause.message}.`, { cause })
  }
}

/** The name of the input in messages. */
export function nameOfInput(file: string): string {
  return file === '-' ? 'Standard input' : file
}

/** Skips comments and blank lines. The token keeps its spaces, because a stored one may have them. Throws CliError. */
export async function readToken(file: string): Promise<Secret> {
  const text = await readInput(file, { bytesMax: secretFileBytesMax, replaces: true })
  const name = nameOfInput(file)
  const lines = secretLinesOf(text)
  const [token] = lines
  if (token === undefined) throw new CliError(`${name} ${whyNoSecret(text)}: it must hold a token.`)
  if (lines.length > 1)
    throw new CliError(`${name} has ${lines.length} lines that are not comments: it must hold one token.`)
  // UTF-16 without a byte order mark decodes, but has NULs.
  if (token.includes('\ufffd') || token.includes('\0'))
    throw new CliError(`${name}: the token is not UTF-8 text; save the file as UTF-8.`)
  if (Buffer.byteLength(token) > secretBytesMax)
    throw new CliError(`${name} has a token of more than ${secretBytesMax} bytes.`)
  return new Secret(token)
}
