// Reads the text of a configuration file, and parses it as YAML, which includes JSON.
import { ClusterError, messageOf } from '@backpack/protocol'
import { decodeText, readRegularFile, reasonOfUnread } from '@backpack/system'
import { Lexer, LineCounter, parseDocument } from 'yaml'
import { type ConfigProblem, showPath, showProblem } from './schema-problems.js'
import { crOnly, placesOf, syntaxProblems } from './yaml-problems.js'

export interface ParsedText {
  readonly value: unknown
  /** Duplicate keys. They are not thrown, so that the rest can still be checked. */
  readonly problems: readonly ConfigProblem[]
  /** Valid YAML that probably does not mean what its author intended. */
  readonly warnings: readonly string[]
  /** Adds the line number, and any likely cause, to the problem of a setting. */
  readonly locate: (problem: ConfigProblem) => ConfigProblem
}

export const configBytesMax = 1024 * 1024
const problemsMax = 100
const problemCharactersMax = 400
const depthMax = 20
/** Each of 1,000 buckets may merge the same section. */
const aliasesMax = 2_000
const tooDeep = { message: `the configuration has more than ${depthMax} levels; check for unclosed brackets` }
const tooManyAliases = { message: `aliases are expanded more than ${aliasesMax} times; write the values out` }
const badMerge = { message: '<< needs a section, or the alias of one, as in <<: *defaults' }
/** The lexer puts this before each scalar. The text after it is never a bracket, even if it looks like one. */
const scalarMark = '\x1f'
/** The details of an error are public, and have only the lines. */
const problemsByError = new WeakMap<WeakKey, readonly ConfigProblem[]>()

/**
 * Returns the text of the file for parseConfigText(). Throws INVALID_OPTIONS if it cannot be read, is not a regular file, or has more than
 * 1 MiB.
 */
export async function readConfigText(file: string): Promise<string> {
  try {
    return decodeText(await readRegularFile(file, { bytesMax: configBytesMax }), { replaces: true })
  } catch (cause) {
    throw configError([{ message: `the file cannot be read: ${reasonOfUnread(cause)}` }], { file, cause })
  }
}

/** Parses the text without checking the keys. Throws INVALID_OPTIONS with the position of each error, but never quotes the text. */
export function parseConfigText(text: string, file?: string): ParsedText {
  // UTF-16 without a byte order mark decodes, but has NULs.
  if (text.includes('\0'))
    throw configError([{ message: 'the file is not UTF-8 text; save it as UTF-8' }], { file })
  // A first line that is a comment would hide the whole file.
  if (/^\s*#[^\n\r]*\r(?!\n)/.test(text)) throw configError([{ message: crOnly }], { file })
  if (bracketDepth(text) > depthMax) throw configError([tooDeep], { file })
  const lines = new LineCounter()
  const guarded = <Result>(work: () => Result): Result => {
    try {
      return work()
    } catch {
      // The error is dropped, because it may quote the text.
      throw configError([tooDeep], { file })
    }
  }
  const options = { prettyErrors: false, lineCounter: lines, logLevel: 'error' } as const
  // Without `stringKeys`, the bucket 0123 would become 123.
  const document = guarded(() => parseDocument(text, { ...options, stringKeys: true, merge: true }))
  if (document.errors.some(({ code }) => code === 'RESOURCE_EXHAUSTION'))
    throw configError([tooDeep], { file })
  const source = { text, document, lines }
  const problems = guarded(() => syntaxProblems(source)).map((message) => ({ message }))
  if ([...document.errors, ...document.warnings].some(({ code }) => code !== 'DUPLICATE_KEY'))
    throw configError(problems, { file })
  let value: unknown
  try {
    value = document.toJS({ maxAliasCount: aliasesMax })
  } catch (error) {
    const problem = error instanceof ReferenceError ? tooManyAliases : badMerge
    throw configError(problems.length > 0 ? problems : [problem], { file })
  }
  if (!isShallow(value, depthMax)) throw configError([tooDeep], { file })
  const places = placesOf(source)
  const undecoded = [...places].flatMap(([path, { line, isUndecoded }]) =>
    isUndecoded ? { message: `line ${line}: ${path}: is not UTF-8 text; save the file as UTF-8` } : [],
  )
  if (undecoded.length > 0) throw configError(undecoded, { file })
  const warnings = [...places].flatMap(([path, { line, hint }]) =>
    hint === undefined ? [] : [`line ${line}: ${path}: ${hint}`],
  )
  const locate = (problem: ConfigProblem): ConfigProblem => {
    const { path, message, expected } = problem
    const place = path && places.get(showPath(path))
    if (place === undefined) return problem
    const isQuoted = expected !== undefined && expected === place.typeWithoutQuotes
    const hint = isQuoted ? 'quotes make it text; remove them' : place.hint
    return { path, message: hint === undefined ? message : `${message} (${hint})`, line: place.line }
  }
  return { value, problems, warnings: warnings.slice(0, problemsMax), locate }
}

/** Creates an INVALID_OPTIONS error. `problems` in its details are lines for the author of the configuration. */
export function configError(
  problems: readonly ConfigProblem[],
  { file, cause }: { readonly file?: string | undefined; readonly cause?: unknown } = {},
): ClusterError {
  const kept = problems.slice(0, problemsMax)
  if (problems.length > problemsMax) kept.push({ message: `and ${problems.length - problemsMax} more` })
  const shown = kept.map((problem) => showProblem(problem).slice(0, problemCharactersMax))
  const message = [`Invalid configuration${file === undefined ? '' : ` in ${file}`}:`, ...shown].join('\n  ')
  const error = new ClusterError('INVALID_OPTIONS', message, { problems: shown, cause })
  problemsByError.set(error, kept)
  return error
}

/** The problems of a configError(), or the message of any other error. */
export function problemsIn(error: unknown): readonly ConfigProblem[] {
  return problemsByError.get(error as WeakKey) ?? [{ message: messageOf(error) }]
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
