// Turns the issues of a configuration's schema into lines of the form `path: message`. They show keys, but never values. Pure.
import { nearestName } from '@backpack/system'
import * as z from 'zod'

export function schemaProblems({ issues }: z.ZodError, schema: z.ZodType): string[] {
  return issues.flatMap((issue) => {
    if (issue.code === 'unrecognized_keys')
      return issue.keys.map(
        (key) => `${showPath([...issue.path, key])}: unknown key; ${adviceFor(key, issue.path, schema)}`,
      )
    const { message } = (issue.code === 'invalid_key' ? issue.issues[0] : undefined) ?? issue
    return [`${showPath(issue.path)}: ${message}`]
  })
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
