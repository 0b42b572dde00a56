import {
  exitCodeOf,
  hasFailed,
  parseArguments,
  pathArgument,
  printJson,
  printFindings,
  sizeArgument,
} from '@backpack/command-line'
import * as z from 'zod'
import { examine } from '../doctor/examine.js'
import { keyMapArguments, keyMapOf } from '../key-map-arguments.js'

const schema = z.object({
  directory: pathArgument,
  json: z.boolean(),
  reserveBytes: sizeArgument.optional(),
  ...keyMapArguments,
})

export async function runDoctor(given: unknown): Promise<number> {
  const { directory, json, reserveBytes, ...redis } = parseArguments(schema, given)
  const findings = await examine({ path: directory, keyMap: await keyMapOf(redis), reserveBytes })
  if (json) printJson({ directory, ok: !hasFailed(findings), findings })
  else printFindings(findings)
  return exitCodeOf(findings)
}
