import {
  addShard,
  type ClusterTree,
  type EditOptions,
  readCluster,
  resizeShard,
  setMaxAge,
  setShardWritable,
  type Shard,
} from '@backpack/cluster-model'
import {
  capacityArgument,
  durationArgument,
  formatTable,
  parseArguments,
  printJson,
  printLine,
} from '@backpack/command-line'
import { accessWord } from '@backpack/coordinator/internal'
import { countOf, formatBytes } from '@backpack/system'
import { dirname } from 'node:path'
import * as z from 'zod'
import { clusterAddress, clusterShape } from '../cluster-options.js'
import { refuseOnlyOutdated } from '../disks/refuse-only-outdated.js'
import { editShape, runEdits } from '../run-edit.js'
import { readConfiguration } from '../with-server.js'

const addSchema = z.object({
  id: z.string(),
  stores: z.string().transform((text) => {
    const nodes = text.split(',').map((node) => node.trim())
    return nodes.filter((node) => node !== '')
  }),
  size: capacityArgument,
  update: z.boolean(),
  ...editShape,
})

export function runShardAdd(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { id, stores: nodes, size, update, ...args } = parseArguments(addSchema, given)
  const request = { id, nodes, capacityBytes: size, ifExists: update ? 'update' : 'refuse' } as const
  const add = async (tree: ClusterTree, options: EditOptions) => {
    const address = clusterAddress(args)
    const before = await readCluster(tree)
    const shard = before.shards.get(id)
    if (update && shard !== undefined)
      await refuseOnlyOutdated(tree, before, { shard, stays: (node) => nodes.includes(node.id) })
    const report = await addShard(tree, request, options)
    if (!('file' in address) || before.setup === 'daemons') return report
    const { warnOfShard } = await import('../disks/warn-of-shard.js')
    const warnings = await warnOfShard(before, request, { directory: dirname(address.file), signal })
    return { ...report, warnings: [...report.warnings, ...warnings] }
  }
  return runEdits(args, signal, [add])
}

const writableSchema = z.object({ ids: z.array(z.string()), ...editShape })

export function runShardEnable(given: unknown, signal: AbortSignal): Promise<void> {
  return setWritable(given, true, signal)
}

export function runShardDisable(given: unknown, signal: AbortSignal): Promise<void> {
  return setWritable(given, false, signal)
}

function setWritable(given: unknown, writable: boolean, signal: AbortSignal): Promise<void> {
  const { ids, ...args } = parseArguments(writableSchema, given)
  return runEdits(
    args,
    signal,
    ids.map((id) => (tree, options) => setShardWritable(tree, { id, writable }, options)),
  )
}

const resizeSchema = z.object({ id: z.string(), size: capacityArgument, ...editShape })

export function runShardResize(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { id, size, ...args } = parseArguments(resizeSchema, given)
  const request = { id, capacityBytes: size }
  return runEdits(args, signal, [(tree, options) => resizeShard(tree, request, options)])
}

const maxAgeSchema = z.object({
  id: z.string(),
  time: z.union([z.literal('default').transform(() => undefined), durationArgument]),
  ...editShape,
})

export function runShardMaxAge(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { id, time, ...args } = parseArguments(maxAgeSchema, given)
  const request = { id, maxAgeSeconds: time === undefined ? undefined : Math.round(time / 1_000) }
  return runEdits(args, signal, [(tree, options) => setMaxAge(tree, request, options)])
}

const listSchema = z.object({ json: z.boolean(), ...clusterShape })

export async function runShardList(given: unknown): Promise<number | void> {
  const { json, ...args } = parseArguments(listSchema, given)
  const { shards } = await readConfiguration(args)
  const all = [...shards.values()]
  if (json) return printJson(all.map(describeShard))
  const headings = ['shard', 'state', 'access', '>used', '>size', 'stores']
  for (const line of formatTable(headings, all.map(shardRow))) printLine(line)
  printLine(countOf(all.length, 'shard'))
}

function describeShard({ id, nodes, readOnly, access, capacityBytes, currentBytes, maxAgeSeconds }: Shard) {
  return {
    id,
    writable: !readOnly,
    access: accessWord(access),
    nodes,
    capacityBytes: capacityBytes ?? null,
    currentBytes,
    maxAgeSeconds: maxAgeSeconds ?? null,
  }
}

function shardRow({ id, nodes, readOnly, access, capacityBytes, currentBytes }: Shard): string[] {
  const size = capacityBytes === undefined ? 'unknown' : formatBytes(capacityBytes)
  const ids = nodes.map((node) => node.id).join(',')
  const state = readOnly ? 'read-only' : 'writable'
  return [id, state, accessWord(access), formatBytes(currentBytes), size, ids]
}
