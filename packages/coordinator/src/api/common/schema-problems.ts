// The problems of a configuration, such as the issues of its schema, and their lines for its author. They show keys, but never values. Pure.
import { nearestName } from '@backpack/system'
import * as z from 'zod'

export interface ConfigProblem {
  /** The keys that lead to the setting. Undefined if the problem is not that of a setting. */
  readonly path?: readonly PropertyKey[] | undefined
  readonly message: string
  readonly line?: number | undefined
  /** The type that the setting must have, if it has another one. */
  readonly expected?: string | undefined
}

/** `misplaced` has the advice for keys that belong in another file. */
export function schemaProblems(
  { issues }: z.ZodError,
  schema: z.ZodType,
  misplaced?: ReadonlyMap<string, string>,
): ConfigProblem[] {
  return issues.flatMap((issue) => {
    if (issue.code === 'unrecognized_keys')
      return issue.keys.map((key) => ({
        path: [...issue.path, key],
        message: `unknown key; ${misplaced?.get(key) ?? adviceFor(key, issue.path, schema)}`,
      }))
    const { message } = (issue.code === 'invalid_key' ? issue.issues[0] : undefined) ?? issue
    return [{ path: issue.path, message, ...(issue.code === 'invalid_type' && { expected: issue.expected }) }]
  })
}

export function showProblem({ path, message, line }: ConfigProblem): string {
  const text = path === undefined ? message : `${showPath(path)}: ${message}`
  return line === undefined ? text : `line ${line}: ${text}`
}

/**
 * Replaces characters that could control a terminal. Without a space after the colon, a value becomes part of its key, so whatever
 * follows a colon or an equals sign is omitted.
 */
export function showPath(path: readonly PropertyKey[]): string {
  const text = path.map((key) => String(key).replace(/([:=]).+/s, '$1...')).join('.') || 'configuration'
  return text.replace(/[^\x20-\x7e]/g, '?')
}

function adviceFor(key: string, path: readonly PropertyKey[], schema: z.ZodType): string {
  if (/[:=]/.test(key)) return 'write "key: value", with a space after the colon'
  const sections = sectionsOf(schema, [])
  const home = sections.find(({ keys }) => keys.includes(key))
  if (home !== undefined)
    return `it belongs ${home.name === '' ? 'at the top level' : `under ${home.name}`}, so check its indentation`
  const nearest = nearestName(key, sections.find(({ name }) => name === path.join('.'))?.keys ?? [])
  return nearest === undefined ? 'remove it or correct its spelling' : `did you mean ${nearest}?`
}

function sectionsOf(schema: unknown, path: readonly string[]): { name: string; keys: string[] }[] {
  if (schema instanceof z.ZodOptional) return sectionsOf(schema.unwrap(), path)
  if (!(schema instanceof z.ZodObject)) return []
  const inner = Object.entries(schema.shape).flatMap(([key, field]) => sectionsOf(field, [...path, key]))
  return [{ name: path.join('.'), keys: Object.keys(schema.shape) }, ...inner]
}
