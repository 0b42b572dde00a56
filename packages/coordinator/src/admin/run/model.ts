import { restoreModel, saveModel } from '@backpack/cluster-model'
import { countOf, parseArguments, pathArgument, printJson, printLine } from '@backpack/command-line'
import * as z from 'zod'
import { clusterShape, withCluster } from '../cluster-options.js'
import { placeOfFault } from '../json-fault.js'
import { repeatedKeys } from '../repeated-keys.js'
import { editShape, runEdits } from '../run-edit.js'

const saveSchema = z.object({ path: pathArgument, json: z.boolean(), ...clusterShape })

export async function runModelSave(given: unknown): Promise<void> {
  const { path, json, ...args } = parseArguments(saveSchema, given)
  const { servers, shards } = await withCluster(args, (tree) => saveModel(tree, path))
  if (json) printJson({ path, servers, shards })
  else printLine(`Saved ${countOf(servers, 'server')} and ${countOf(shards, 'shard')}`)
}

const restoreSchema = z.object({ path: pathArgument, ...editShape })

export function runModelRestore(given: unknown, signal: AbortSignal): Promise<void> {
  const { path, ...args } = parseArguments(restoreSchema, given)
  return runEdits(args, signal, [(tree, options) => restoreModel(tree, path, { ...options, checkJson })])
}

function checkJson(text: string): string[] {
  try {
    JSON.parse(text)
  } catch {
    return [`not valid JSON: see ${placeOfFault(text)}`]
  }
  return repeatedKeys(text)
}
