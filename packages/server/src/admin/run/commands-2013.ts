// The work of the admin commands of 2013. Their first two arguments name the tree.
import * as z from 'zod'
import {
  type ClusterTree,
  type EditReport,
  addressListSchema,
  initCluster,
  addServer,
  addShard,
  setShardWritable,
  setQueue,
  type ClusterSnapshot,
  formatSize,
  type Shard,
} from '@backpack/cluster-model'
import { printNote, parseArguments, printLine, capacityArgument } from '@backpack/command-line'
import type { ClusterArguments } from '../cluster-options.js'
import { readConfiguration, withServer } from '../with-server.js'

const initSchema = z.object({
  queueKey: z.string().min(1, 'must not be empty'),
  redisServers: addressListSchema,
})

const shardSchema = z.object({ size: capacityArgument })

const queueSchema = z.object({ key: z.string().min(1, 'must not be empty'), redisServers: addressListSchema })

const indent = 4

export async function runInit(args: readonly string[], signal: AbortSignal): Promise<void> {
  const { queueKey, redisServers } = parseArguments(initSchema, { queueKey: args[2], redisServers: args[3] })
  const report = await editCluster(args, (tree) =>
    initCluster(tree, { queueKey, queueServers: redisServers }, { signal }),
  )
  for (const line of report.done) printLine(line)
}

export async function runAddServer(args: readonly string[], signal: AbortSignal): Promise<void> {
  const [, , id = '', url = ''] = args
  await editCluster(args, (tree) => addServer(tree, { id, url, ifExists: 'update' }, { signal }))
  printLine(`Added ${url} as ${id}`)
}

export async function runAddShard(args: readonly string[], signal: AbortSignal): Promise<void> {
  const [, , id = '', nodes = '', size = ''] = args
  const { size: capacityBytes } = parseArguments(shardSchema, { size })
  const request = {
    id,
    nodes: nodes.split(',').map((node) => node.trim()),
    capacityBytes,
    ifExists: 'update',
  } as const
  await editCluster(args, (tree) => addShard(tree, request, { signal }))
  printLine(`Made shard ${id} of size ${size} that consist of nodes ${nodes}`)
}

export async function runEnableShard(args: readonly string[], signal: AbortSignal): Promise<void> {
  printLine(`Enabled shard ${await setWritable(args, true, signal)} for writing`)
}

export async function runDisableShard(args: readonly string[], signal: AbortSignal): Promise<void> {
  printLine(`Shard ${await setWritable(args, false, signal)} is read-only now`)
}

/** Returns the id of the shard. */
async function setWritable(args: readonly string[], writable: boolean, signal: AbortSignal): Promise<string> {
  const [, , id = ''] = args
  await editCluster(args, (tree) => setShardWritable(tree, { id, writable }, { signal }))
  return id
}

export async function runSetQueue(args: readonly string[], signal: AbortSignal): Promise<void> {
  const { key, redisServers } = parseArguments(queueSchema, { key: args[2], redisServers: args[3] })
  await editCluster(args, (tree) => setQueue(tree, { key, servers: redisServers }, { signal }))
  printLine('Queue info updated!')
}

export async function runDumpShards(args: readonly string[]): Promise<void> {
  const snapshot = await readSnapshot(args)
  printLine(JSON.stringify(describeShards(snapshot), undefined, indent))
}

/** Ports are strings, as in the tree. */
function describeShards({ shards }: ClusterSnapshot): object {
  return Object.fromEntries(
    [...shards.values()].map(({ id, readOnly, nodes }) => {
      const byId = nodes.map((node) => [node.id, { host: node.host, port: String(node.port) }])
      return [id, { enabled: !readOnly, nodes: Object.fromEntries(byId) as object }]
    }),
  )
}

export async function runPrintStats(args: readonly string[]): Promise<void> {
  const snapshot = await readSnapshot(args)
  for (const line of describeUse(snapshot)) printLine(line)
}

function describeUse({ shards }: ClusterSnapshot): string[] {
  const all = [...shards.values()]
  const usedBytes = all.reduce((sum, { currentBytes }) => sum + currentBytes, 0)
  const capacityBytes = all.reduce((sum, shard) => sum + (shard.capacityBytes ?? 0), 0)
  return ['Shards:', ...all.map(describeShard), `Overall: ${describeRatio(usedBytes, capacityBytes)}`]
}

function describeShard({ id, nodes, readOnly, capacityBytes, currentBytes }: Shard): string {
  const ids = nodes.map((node) => node.id).join(', ')
  return `${id} [${ids}]: ${describeRatio(currentBytes, capacityBytes ?? 0)} ${readOnly ? 'r' : 'rw'}`
}

function describeRatio(usedBytes: number, capacityBytes: number): string {
  const percent = capacityBytes === 0 ? 0 : Math.round((usedBytes / capacityBytes) * 100)
  return `${formatSize(usedBytes)} / ${formatSize(capacityBytes)} (${percent}%)`
}

async function editCluster<Report extends Pick<EditReport, 'warnings'>>(
  args: readonly string[],
  edit: (tree: ClusterTree) => Promise<Report>,
): Promise<Report> {
  const report = await withServer(clusterOf(args), ({ tree }) => edit(tree))
  printWarnings(report.warnings)
  return report
}

async function readSnapshot(args: readonly string[]): Promise<ClusterSnapshot> {
  const snapshot = await readConfiguration(clusterOf(args))
  printWarnings(snapshot.problems)
  return snapshot
}

function clusterOf([zookeeper = '', root = '']: readonly string[]): ClusterArguments {
  return { zookeeper, root }
}

/** Warnings go to standard error. Standard output has only what the contract of 2013 says. */
function printWarnings(warnings: readonly string[]): void {
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
}
