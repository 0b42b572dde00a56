// Secrets come from files, standard input or the environment. They never come from arguments, which every user of a machine can
// see.
import { decodeText } from './decode-text.js'
import { readRegularFile, reasonOfUnread } from './read-regular-file.js'
import { Secret } from '@backpack/protocol'

/** These limits apply to every secret between daemons. */
export const secretBytesMin = 16
export const secretBytesMax = 4096
/** Decoding puts this character in place of invalid UTF-8. Different secrets could then become the same text. */
const replacement = '\ufffd'
const controlCharacter = /\p{Cc}/u
const lineEnd = /(?<![ \t])[ \t]*(?:\r?\n)+/
/** This includes comments and white space. */
export const secretFileBytesMax = 64 * 1024

/** Says what is wrong with a secret without showing the secret. */
export class SecretError extends Error {
  override readonly name = 'SecretError'
}

export interface SecretSource {
  /** A file that contains the secret, or two of them. See secretLinesOf() and parseSecret(). */
  readonly file: string | undefined
  /** The value of the environment variable. It is used only if there is no file. */
  readonly environment: string | undefined
  /** The name of the secret in messages: `cluster secret`. */
  readonly noun: string
  /** Default: 16. Others may have chosen a shorter secret. */
  readonly bytesMin?: number | undefined
}

/**
 * Returns undefined if there is neither a file nor a value. Throws SecretError if the file cannot be read, is not a regular
 * file or has no secret. Also throws the errors of parseSecret().
 */
export async function readSecret({
  file,
  environment,
  noun,
  bytesMin,
}: SecretSource): Promise<Secret | undefined> {
  if (file === undefined)
    return environment === undefined || environment === ''
      ? undefined
      : parseSecret(environment, noun, bytesMin)
  let bytes: Buffer
  try {
    bytes = await readRegularFile(file, { bytesMax: secretFileBytesMax })
  } catch (cause) {
    throw new SecretError(`The ${noun} cannot be read from ${file}: ${reasonOfUnread(cause)}`, { cause })
  }
  const place = `${noun} in ${file}`
  const text = decodeText(bytes, { replaces: true })
  const lines = secretLinesOf(text)
  if (lines.length === 0) throw new SecretError(`The ${place} is missing: the file ${whyNoSecret(text)}`)
  return parseSecret(lines.join('\n'), place, bytesMin)
}

/**
 * The lines of a secret file, unchanged, without blank lines and those that begin with `#`. Only files have comments: a secret
 * from anywhere else is literal.
 */
export function secretLinesOf(text: string): string[] {
  return text.split(/\r?\n/).filter((line) => line.trim() !== '' && !line.trimStart().startsWith('#'))
}

/** For a file in which secretLinesOf() finds nothing. Continues a sentence that names the file. */
export function whyNoSecret(text: string): string {
  return text.trim() === '' ? 'is empty' : 'has only comments (lines that begin with #)'
}

/**
 * A second line is another secret that is accepted as well, while the secret is rotated. A password (`bytesMin` below 16) has only
 * one. Ignores spaces and line ends around a secret. Throws SecretError if a secret has fewer than `bytesMin` or more than 4,096
 * bytes, if one is not a line of text, or if there are too many. They must be text, so that every program reads the same secret.
 */
export function parseSecret(text: string, noun: string, bytesMin = secretBytesMin): Secret {
  const lines = text.trim().split(lineEnd)
  const [first = '', second] = lines
  if (lines.length > (bytesMin < secretBytesMin ? 1 : 2)) {
    const allowed = bytesMin < secretBytesMin ? 'one' : 'one, or two while the secret is changed'
    throw new SecretError(`The ${noun} has ${lines.length} lines; it must have ${allowed}`)
  }
  const other = second === undefined ? undefined : new Secret(parseLine(second, noun, bytesMin))
  return new Secret(parseLine(first, noun, bytesMin), other)
}

function parseLine(text: string, noun: string, bytesMin: number): string {
  const secret = text.trim()
  const sizeBytes = Buffer.byteLength(secret)
  if (sizeBytes < bytesMin || sizeBytes > secretBytesMax) {
    throw new SecretError(`The ${noun} has ${sizeBytes} bytes; it must have ${bytesMin} to ${secretBytesMax}`)
  }
  if (!secret.isWellFormed() || secret.includes(replacement) || controlCharacter.test(secret))
    throw new SecretError(`The ${noun} is not a line of UTF-8 text; \`openssl rand -hex 32\` generates one`)
  return secret
}
