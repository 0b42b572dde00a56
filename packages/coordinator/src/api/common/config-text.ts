// Reads the text of a configuration file, and parses it as YAML, which includes JSON.
import { ClusterError } from '@backpack/protocol'
import { decodeText, readRegularFile, reasonOfUnread, TextError } from '@backpack/system'
import { Lexer, LineCounter, parseDocument, type YAMLError } from 'yaml'

export const configBytesMax = 1024 * 1024
const problemsMax = 100
const problemCharactersMax = 300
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
export function parseText(text: string): { readonly value: unknown; readonly problems: readonly string[] } {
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

/** Makes an INVALID_OPTIONS error. `problems` in its details are lines for the author of the configuration. */
export function configError(problems: readonly string[], cause?: unknown): ClusterError {
  const shown = problems.slice(0, problemsMax).map((problem) => problem.slice(0, problemCharactersMax))
  if (problems.length > problemsMax) shown.push(`and ${problems.length - problemsMax} more`)
  const message = `The configuration is not accepted: ${shown.join('; ')}`
  return new ClusterError('INVALID_OPTIONS', message, {
    problems: shown,
    ...(cause === undefined ? {} : { cause }),
  })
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
