// Checks the replies of scripts: lists of strings and numbers, in whatever form the connection delivers them.
import * as z from 'zod'

const listSchema = z.array(z.unknown())
const textsSchema = z.array(z.union([z.string(), z.number().transform(String)]))

export function asList(reply: unknown): unknown[] {
  return listSchema.parse(reply)
}

export function asTexts(reply: unknown): string[] {
  return textsSchema.parse(reply)
}

/** Cuts a flat list into rows. */
export function asRows(reply: unknown, fields: number): string[][] {
  const texts = asTexts(reply)
  const rows: string[][] = []
  for (let at = 0; at < texts.length; at += fields) rows.push(texts.slice(at, at + fields))
  return rows
}

export function asNumber(reply: unknown): number {
  return z.coerce.number().parse(reply)
}
