// Keeps a server that was replaced by a takeover away from the stores of its successor.
import { type ClusterTree, readCluster, type ServerNode } from '@backpack/cluster-model'
import { ClusterError, messageOf, type Secret } from '@backpack/protocol'
import { type Jobs, manualPage, type PeriodicJob, replacePrivateFile } from '@backpack/system'
import {
  compareVersions,
  isRetiredSecret,
  ModelCopyClient,
  modelCopyFile,
  type ModelVersion,
  readModelCopy,
  type StoreNode,
} from '@backpack/store-client'
import { existsSync } from 'node:fs'
import { isAbsolute, join, resolve } from 'node:path'
import { refuseStart } from '../directory/data-directory.js'
import { surveyDisks } from '../directory/survey-disks.js'
import { readIdentity } from './server-identity.js'
import { findSuccessor } from './successor.js'

/** Marks the data directory of a replaced server, because the store that told it may be unreachable at the next start. */
const supersededFile = 'superseded.json'

const askEveryMs = 1_000

interface DataDirectory {
  readonly directory: string
  readonly clusterSecret?: Secret | undefined
}

/** Throws START_REFUSED if the server was replaced, or is given the secret of one that it has replaced. It opens no store. */
export async function refuseReplacedServer(
  tree: ClusterTree,
  { directory, clusterSecret }: DataDirectory,
): Promise<void> {
  if (existsSync(join(directory, supersededFile)))
    throw supersededError(directory, join(directory, supersededFile))
  const identity = await readIdentity(tree)
  if (identity === undefined) return
  if (clusterSecret !== undefined && isRetiredSecret(clusterSecret, identity)) {
    refuseStart(
      'This cluster secret belongs to the server that this one has taken over from, which could then write here',
      'Leave out --cluster-secret-file and BACKPACK_CLUSTER_SECRET: the takeover has generated a new secret.',
    )
  }
  const { servers } = await readCluster(tree)
  for (const { localDirectory } of servers.values())
    if (localDirectory !== undefined)
      await refuseSupersedingStore(resolve(directory, localDirectory), { directory, version: identity })
  const successor = await findSuccessor(servers.values(), identity)
  if (successor !== undefined) throw await markSuperseded(directory, successor)
}

interface SuccessorWatch {
  readonly directory: string
  readonly jobs: Jobs
  readonly unreachableNodes: () => readonly ServerNode[]
  /** Gets the error to stop with. */
  readonly onReplaced: (error: Error) => void
}

/** A server may be replaced while it is paused or cut off, and its successor may start later than it does. The caller closes the job. */
export function watchForSuccessor(
  tree: ClusterTree,
  { directory, jobs, unreachableNodes, onReplaced }: SuccessorWatch,
): PeriodicJob {
  return jobs.start({
    name: 'successor-check',
    failure: 'the server cannot check whether it was replaced',
    everyMs: askEveryMs,
    async run(signal) {
      const nodes = unreachableNodes()
      const identity = nodes.length === 0 ? undefined : await readIdentity(tree)
      const successor = identity && (await findSuccessor(nodes, identity, signal))
      if (successor !== undefined) onReplaced(await markSuperseded(directory, successor))
    },
  })
}

/** Throws START_REFUSED if the store at `path` belongs to the server's successor, or has a newer model than the server. */
export async function refuseSupersedingStore(
  path: string,
  { directory, version }: { directory: string; version: ModelVersion },
): Promise<void> {
  // A failed disk must not prevent the start.
  const held = await readModelCopy(path).catch(() => undefined)
  const order = typeof held === 'object' ? compareVersions(held, version) : undefined
  if (order === 'superseding') throw await markSuperseded(directory, path)
  if (order === 'newer') throw await restoredError(directory, path)
}

/** Serving the older model would revive the keys that were revoked since. `place` is a URL or an absolute path. */
export async function restoredError(directory: string, place: string): Promise<ClusterError> {
  // The disk with the newer model may itself have missed writes. On a replica's machine, the takeover checks that.
  const command = isAbsolute(place) ? (await surveyDisks([place])).takeoverCommand : 'backpack takeover'
  const advice = `To keep the newer ones, run \`${command}\` on that store's machine. To keep the older ones, remove ${modelCopyFile} from the store's directory.`
  return new ClusterError(
    'START_REFUSED',
    `${place} has newer buckets and keys, so ${directory} is an outdated copy.\n${advice}`,
  )
}

/** Returns the error to stop with, also if the mark cannot be written. `place` is the store that knows of the takeover. */
export async function markSuperseded(directory: string, place: string): Promise<ClusterError> {
  const mark = { format: 1, learnedFrom: place, learnedAtMs: Date.now() }
  await replacePrivateFile(join(directory, supersededFile), `${JSON.stringify(mark)}\n`).catch(
    () => undefined,
  )
  return supersededError(directory, place)
}

function supersededError(directory: string, evidence: string): ClusterError {
  const advice = `Disable this service. To make this machine a replica of the new server, see ${manualPage('machines/replica.md')}.`
  const message = `The server of ${directory} was replaced by \`backpack takeover\`, as ${evidence} records.\n${advice}`
  return new ClusterError('START_REFUSED', message)
}

/** Throws START_REFUSED unless the new replica has no copy of a model, or an earlier one of this server or its predecessors. */
export async function refuseForeignReplica(
  node: StoreNode & { readonly storeUuid: string },
  { directory, clusterSecret, version }: DataDirectory & { readonly version: ModelVersion | undefined },
): Promise<void> {
  if (clusterSecret === undefined) return
  await using client = new ModelCopyClient(clusterSecret)
  const held = await client.version(node).catch((error: unknown) => {
    refuseStart(
      `The new replica ${node.url} cannot be checked: ${messageOf(error)}`,
      'Correct that, and start again.',
    )
  })
  if (held === undefined) return
  const order = version === undefined ? 'foreign' : compareVersions(held, version)
  if (order === 'superseding') throw await markSuperseded(directory, node.url)
  if (order === 'older' || order === 'same') return
  refuseStart(
    `The new replica ${node.url} has ${order === 'newer' ? 'newer buckets and keys than this data directory' : "a copy of another server's photos, buckets and keys"}`,
    'Keep its files, and give it another, empty directory. To serve what it has instead, run `backpack takeover` on that machine.',
  )
}
