// What `backpack grow` and the `backpack disk` commands share: the view of the server, waiting for new stores, and the report.
import {
  type ClusterWatch,
  confirmEdits,
  isMachineRunning,
  nameOfStore,
  readCluster,
  type ServerNode,
  type Shard,
} from '@backpack/cluster-model'
import { actAsOwner, CliError, printJson, printLine, printNote, showName } from '@backpack/command-line'
import {
  copiesIn,
  describeCopies,
  type Layout,
  layoutOf,
  placeOf,
  takeoverHostsIn,
} from '@backpack/coordinator/internal'
import { formatBytes, shellWord } from '@backpack/system'
import { realpathSync, existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../../directory/data-directory.js'
import { DirectoryWait } from '../../directory/directory-lock.js'
import { parsePlace, type PlaceContext } from '../../disks/check-places.js'
import { readIdentity } from '../../takeover/server-identity.js'
import { type ClusterArguments, clusterSecretOf } from '../cluster-options.js'
import { editShape } from '../run-edit.js'
import { queryCondition } from '../status/query-condition.js'
import { queryStats } from '../../disks/query-stats.js'
import {
  type Disk,
  diskResponseMs,
  type ServerView,
  spaceIn,
  surveyDisks,
  unavailableIn,
} from './survey-disks.js'
import type { Server } from '../with-server.js'

/** To be spread into the schema of the command. */
export const diskShape = { ...editShape, force: z.boolean().default(false) }

export interface DiskContext extends ServerView, PlaceContext {
  readonly watch: ClusterWatch
}

/** Throws CliError unless the directory is that of a server. */
export async function diskContextOf(
  server: Server,
  args: ClusterArguments & { readonly dryRun?: boolean },
  signal: AbortSignal,
): Promise<DiskContext> {
  const directory = directoryOf(server)
  if ((await server.watch()).snapshot.setup === 'daemons' || existsSync(join(directory, dataFiles.migrated)))
    throw new CliError(`${directory} is not the data directory of a server.`, {
      advice: 'A cluster manages its stores with `backpack-cluster server` and `backpack-cluster shard`.',
    })
  return storesContextOf(server, args, signal)
}

function directoryOf({ address }: Server): string {
  return 'file' in address ? dirname(address.file) : '.'
}

/** The same for any setup. */
export async function storesContextOf(
  server: Server,
  args: ClusterArguments & { readonly dryRun?: boolean },
  signal: AbortSignal,
): Promise<DiskContext> {
  const { tree } = server
  const watch = await server.watch()
  const { snapshot } = watch
  const directory = directoryOf(server)
  // Its stores would look unreachable.
  await server.refuseOtherProtocol()
  if (args.dryRun === false && snapshot.setup !== 'daemons') actAsOwner(directory)
  const isRunning = (await server.stoppedDirectory()) === undefined
  if (args.dryRun === false && tree.machine !== undefined && !isMachineRunning(snapshot, tree.machine.id))
    throw new CliError(
      'This machine is not running, and the disks of a cluster can only be changed while it is.',
      {
        advice: 'Run `backpack start` first. It starts even if its disks are missing.',
      },
    )
  const clusterSecret = await clusterSecretOf(args)
  const version = await readIdentity(tree)
  return { tree, watch, snapshot, directory, isRunning, signal, clusterSecret, version }
}

/** Throws CliError if the server has no such disk or replica. */
export function findDisk({ snapshot, directory }: ServerView, text: string): ServerNode {
  const real = (path: string) => (existsSync(path) ? realpathSync(path) : path)
  const { place } = parsePlace(text)
  const nodes = [...snapshot.servers.values()]
  const remote = nodes.find(
    (node) =>
      node.machine &&
      node.localDirectory === undefined &&
      [node.url, placeOf(node, directory).place].includes(text),
  )
  if (remote !== undefined)
    throw new CliError(`${showName(text)} is a disk of another machine.`, {
      advice: `Run the command on ${remote.host}. If that machine is lost: backpack machine remove ${shellWord(remote.host)}`,
    })
  const found = nodes.find((node) => real(placeOf(node, directory).place) === real(place))
  if (found !== undefined) return found
  throw new CliError(`${showName(place)} is not a disk of this server.`, {
    advice: `It has: ${nodes.map((node) => showName(placeOf(node, directory).place)).join(', ')}`,
  })
}

/** A change of the shard's copies would drop a store that is still being drained, and may have the only copy of a photo. */
export function refuseUnfinishedDrain(
  { snapshot }: ServerView,
  { id, leaving = [] }: Shard,
  exceptId?: string,
): void {
  const other = leaving.find((node) => node.id !== exceptId)
  if (other === undefined) return
  throw new CliError(`${nameOfStore(snapshot, 'Store', other.id)} is still leaving shard ${id}.`, {
    advice: 'Finish that first: run `backpack disk remove` for it.',
  })
}

/** Resolves when a running server has opened these stores, and its coordinator reaches them. Throws CliError. */
export async function whenRunning(
  { tree, watch, directory, isRunning, signal }: DiskContext,
  ids: readonly string[],
): Promise<void> {
  if (!isRunning) return
  let late: string[] = []
  const areRunning = async () => {
    const { servers } = await readCluster(tree)
    const nodes = ids.flatMap((id) => servers.get(id) ?? [])
    await confirmEdits(tree, { signal })
    const reports = await queryStats(nodes, signal, diskResponseMs)
    // The store that is being replaced may still respond at the address.
    const isOpen = (id: string) => {
      const { storeUuid, isReady } = reports.get(id)?.figures ?? {}
      return isReady === true && storeUuid === servers.get(id)?.storeUuid
    }
    const { alarms = [] } = (await queryCondition(watch.snapshot, signal)) ?? {}
    const isDown = (id: string) => alarms.some(({ code, node }) => code === 'NODE_DOWN' && node === id)
    late = nodes.flatMap((node) =>
      isOpen(node.id) && !isDown(node.id) ? [] : placeOf(node, directory).place,
    )
    return nodes.length === ids.length && late.length === 0
  }
  using wait = new DirectoryWait(signal)
  do {
    if (await areRunning()) return
  } while (await wait.pause(directory))
  throw new CliError(`The server cannot use ${late.join(', ')}, so no photos are stored there.`, {
    advice:
      'Its output has the cause. Under systemd or Docker, the service may be unable to see or write the path. Correct that, and repeat the command.',
  })
}

export interface LayoutSummary {
  readonly usedBytes: number
  readonly capacityBytes: number
  /** The copies of the weakest shard. */
  readonly copies: number
  /** The machines that can take over. */
  readonly takeoverHosts: readonly string[]
}

export interface LayoutChange {
  readonly before: LayoutSummary
  readonly after: LayoutSummary
  readonly lines: readonly string[]
}

/** Call it before the change. */
export async function compareLayouts(server: ServerView, after: Layout): Promise<LayoutChange> {
  const before = layoutOf(server.snapshot, server.directory)
  const disks = await surveyDisks(server, [...after.values()].flat())
  const [old, next] = [before, after].map((layout) => {
    const summary = summarise(layout, spaceIn(layout, disks, server.snapshot))
    return { summary, line: describeLayout(layout, summary, disks) }
  }) as [{ summary: LayoutSummary; line: string }, { summary: LayoutSummary; line: string }]
  return { before: old.summary, after: next.summary, lines: [`Before: ${old.line}`, `After:  ${next.line}`] }
}

export function summarise(
  layout: Layout,
  space: { usedBytes: number; capacityBytes: number },
): LayoutSummary {
  return { ...space, copies: copiesIn(layout), takeoverHosts: takeoverHostsIn(layout) }
}

export function describeLayout(layout: Layout, summary: LayoutSummary, disks: readonly Disk[]): string {
  const { usedBytes, capacityBytes, takeoverHosts } = summary
  const takeover = takeoverHosts.length === 0 ? '' : ` ${takeoverHosts.join(' or ')} can take over.`
  return `${formatBytes(usedBytes)} of ${formatBytes(capacityBytes)} used. ${describeCopies(layout, unavailableIn(disks))}.${takeover}`
}

interface Outcome {
  readonly shard: string | null
  readonly done: readonly string[]
  readonly warnings: readonly string[]
}

export function printChange(
  { lines, ...change }: LayoutChange,
  outcome: Outcome,
  { dryRun, json }: { readonly dryRun: boolean; readonly json: boolean },
): void {
  if (json) return printJson({ dryRun, ...outcome, ...change })
  for (const warning of outcome.warnings) printNote(`Warning: ${showName(warning)}.`)
  if (dryRun) printNote('Dry run: nothing was changed. The result would be:')
  for (const line of [...outcome.done, ...lines]) printLine(showName(line))
}
