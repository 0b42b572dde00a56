// Reads a configuration in YAML, which includes JSON. Also reads the files that it names, so that whatever is accepted
// works.
import { decodeText, readRegularFile, reasonOfUnread, TextError } from '@backpack/system'
import { dirname } from 'node:path'
import { Lexer, LineCounter, parseDocument, type YAMLError } from 'yaml'
import {
  configError,
  configProblems,
  type GatewayConfig,
  type ParsedConfig,
  parseGatewayConfig,
} from './gateway-config.js'
import { type NamedPaths, pathsIn, readNamedFiles } from './named-files.js'
import { isBlank, proxyOf } from './section.js'

export interface ReadConfig {
  readonly config: GatewayConfig
  /** Known names that have no effect here. */
  readonly inert: readonly string[]
}

export const configBytesMax = 1024 * 1024
const depthMax = 20
const aliasesMax = 100
/** The parser's error code for a repeated name. */
const repeatedName = 'DUPLICATE_KEY'
const tooDeep = `the configuration has more than ${depthMax} levels`
/** The lexer puts this before each scalar. The text after it is never a bracket, even if it looks like one. */
const scalarMark = '\x1f'

/**
 * Returns the text of the file. Throws INVALID_OPTIONS if it cannot be read, is not a regular file, has more than 1 MiB, or is not
 * text.
 */
export async function readConfigText(file: string): Promise<string> {
  try {
    return decodeConfig(await readRegularFile(file, { bytesMax: configBytesMax }))
  } catch (cause) {
    if (cause instanceof TextError) throw configError([`${file}: ${cause.message}`], cause)
    throw configError([`${file} cannot be read: ${reasonOfUnread(cause)}`], cause)
  }
}

/** A comment may be in any encoding, because comments are ignored. */
function decodeConfig(bytes: Buffer): string {
  try {
    return decodeText(bytes)
  } catch {
    const text = bytes.toString('latin1').replace(/^((?:[^"'#\n\r\u2028\u2029]*[ \t])?)#.*$/gm, '$1')
    return decodeText(Buffer.from(text, 'latin1'))
  }
}

/**
 * Parses the text without checking the names. Throws INVALID_OPTIONS with the position of each error, but never quotes the
 * text.
 */
export function parseConfigText(text: string): unknown {
  const { value, problems } = parseText(text)
  if (problems.length > 0) throw configError(problems)
  return value
}

/** Like parseConfigText(), but returns repeated names as `problems`, so that the rest can still be checked. */
function parseText(text: string): { readonly value: unknown; readonly problems: readonly string[] } {
  if (bracketDepth(text) > depthMax) throw configError([tooDeep])
  const lines = new LineCounter()
  let value: unknown
  let problems: readonly string[]
  try {
    const document = parseDocument(text, { prettyErrors: false, lineCounter: lines })
    const found = [...document.errors, ...document.warnings]
    problems = [...new Set(found.map((problem) => describeFault(problem, lines)))]
    if (found.some(({ code }) => code !== repeatedName)) throw configError(problems)
    value = document.toJS({ maxAliasCount: aliasesMax })
  } catch (error) {
    if (error instanceof Error && 'details' in error) throw error
    // The text has unknown or too many aliases, or is nested too deeply for the parser.
    throw configError(['this is neither YAML nor JSON'], error)
  }
  if (!isShallow(value, depthMax)) throw configError([tooDeep])
  return { value, problems }
}

function describeFault({ code, pos }: YAMLError, lines: LineCounter): string {
  const { line, col } = lines.linePos(pos[0])
  const fault = code === repeatedName ? 'this name is there twice' : `this is neither YAML nor JSON (${code})`
  return `line ${line}, column ${col}: ${fault}`
}

export interface ReadOptions {
  /** The files to read: all that the configuration names, or fewer. */
  readonly paths: NamedPaths
  /** Relative paths start here. */
  readonly folder: string
  /** Whether a configuration without an address is refused. */
  readonly addressNeeded: boolean
  /** Problems that were found before. */
  readonly problems: readonly string[]
}

/** Checks a configuration and reads the token and the certificate it names. Throws INVALID_OPTIONS with every problem. */
export async function readConfig(
  value: unknown,
  { paths, folder, addressNeeded, problems: known }: ReadOptions,
): Promise<ReadConfig> {
  const { redirectToken, problems: ofFiles } = await readNamedFiles(value, paths)
  const { address, https_address: httpsAddress } = proxyOf(value)
  const isMissing = addressNeeded && isBlank(address) && isBlank(httpsAddress)
  const ofAddress = isMissing ? ['proxy.address: is missing; https_address would do too'] : []
  const others = [...ofFiles, ...ofAddress]
  let parsed: ParsedConfig
  try {
    parsed = parseGatewayConfig(value, folder)
  } catch (error) {
    throw configError([...known, ...configProblems(error), ...others], error)
  }
  if (known.length + others.length > 0) throw configError([...known, ...others])
  const { config, inert } = parsed
  return { config: Object.freeze({ ...config, redirectToken: redirectToken ?? config.redirectToken }), inert }
}

/** Like readConfig(), for a file. The returned text shows whether the file has changed. */
export async function readConfigFile(
  file: string,
  { addressNeeded = false }: { readonly addressNeeded?: boolean } = {},
): Promise<ReadConfig & { readonly text: string }> {
  const text = await readConfigText(file)
  const { value, problems } = parseText(text)
  const folder = dirname(file)
  const paths = pathsIn(value, folder)
  return { ...(await readConfig(value, { paths, folder, addressNeeded, problems })), text }
}

/**
 * Counts how deeply brackets are nested, without recursion. Thousands of unclosed brackets would exhaust the parser's
 * memory.
 */
function bracketDepth(text: string): number {
  let depth = 0
  let deepest = 0
  let before = ''
  for (const lexeme of new Lexer().lex(text)) {
    if (before !== scalarMark && (lexeme === '[' || lexeme === '{')) deepest = Math.max(deepest, ++depth)
    else if (before !== scalarMark && (lexeme === ']' || lexeme === '}')) depth--
    before = lexeme
  }
  return deepest
}

function isShallow(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return true
  return levels > 0 && Object.values(value).every((each) => isShallow(each, levels - 1))
}
