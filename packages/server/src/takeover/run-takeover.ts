// `backpack takeover`: turns a store with a copy of the model into the data directory of a new server, with a further store for each other
// shard.
import {
  closeAll,
  type Closer,
  describePublicBucket,
  loadModel,
  type ModelNodes,
  type ShardStore,
  writeModelForStores,
} from '@backpack/cluster-model'
import {
  actAsOwner,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
} from '@backpack/command-line'
import { detailOf, Secret, urlOf } from '@backpack/protocol'
import {
  compareVersions,
  type ModelCopy,
  modelCopyFile,
  readModelCopy,
  writeModelCopy,
} from '@backpack/store-client'
import { Store } from '@backpack/store/internal'
import { formatTime, manualPage } from '@backpack/system'
import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import * as z from 'zod'
import { dataFiles, keepClusterSecret } from '../directory/data-directory.js'
import { markDrill } from '../directory/drill-marker.js'
import { openServerTree, recordOrigin } from '../directory/server-tree.js'
import { type DiskSurvey, surveyDisks } from '../directory/survey-disks.js'
import { costOfMissedWrites, refuse } from './operator-messages.js'
import type { ServerIdentity } from './server-identity.js'
import {
  adviseStart,
  inheritOptions,
  printStartAdvice,
  writeImageSettings,
} from '../options/inherit-options.js'
import {
  parseStartOptions,
  readStartOptions,
  startCommandOf,
  type StartOptions,
} from '../options/start-options.js'
import { writeFormerAddresses } from './successor.js'
import { noteLostEvents } from './note-lost-events.js'
import { publicBucketsOf, warnOfLaterAcls } from './public-buckets.js'

const schema = z.object({
  directory: pathArgument,
  others: z.array(pathArgument).default([]),
  dryRun: z.boolean(),
  force: z.boolean().default(false),
  json: z.boolean(),
})

interface OpenStore {
  readonly directory: string
  readonly store: Store
  readonly copy: UsableCopy
}

interface PlacedStore extends ShardStore {
  readonly store: Store
  readonly ownCopy: ModelCopy
  readonly isComplete: boolean
  /** Where the old server reached it. Undefined for one of its disks. */
  readonly formerUrl: string | undefined
}

export async function runTakeover(given: unknown, signal: AbortSignal): Promise<void> {
  const { directory, others, dryRun, force, json } = parseArguments(schema, given)
  const directories = [directory, ...others]
  for (const each of directories) await requireCopy(each)
  const survey = await surveyDisks(directories)
  const objection = await findObjection(survey, directories)
  // Scripts repeat a dry run until a disk is complete, so that only warns.
  if (objection !== undefined && !force && !dryRun) refuse(objection.problem, objection.advice)
  if (!dryRun) for (const each of directories) actAsOwner(each, directories)
  const opened: OpenStore[] = []
  const closers: Closer[] = []
  try {
    for (const each of directories) {
      const store = await openStopped(each, { readOnly: dryRun })
      closers.push(() => store.close())
      // The copy may have changed until the store was locked.
      opened.push({ directory: each, store, copy: await requireCopy(each) })
    }
    const copy = chooseCopy(opened, survey)
    const stores = placeInShards(copy, opened, survey)
    signal.throwIfAborted()
    const inherited = inheritOptions(copy.startOptions, { directory, isRestored: false })
    if (!dryRun) await takeOver(directory, { copy, stores, inherited })
    const isComplete = stores.every((store) => store.isComplete)
    const advice = adviseStart(directory, inherited)
    const missedWrites = await Promise.all(stores.map((store) => findMissedWrites(copy, store)))
    if (objection !== undefined)
      printNote(`Warning: ${objection.problem}.${force ? '' : `\n${objection.advice}`}`)
    const unmergedStores = survey.unmerged
      .filter(({ uuid }) => !stores.some(({ storeUuid }) => storeUuid === uuid))
      .map(({ place }) => place)
    for (const place of unmergedStores)
      printNote(
        `Warning: ${place} is unmerged after a promotion, so it may have the only copy of some photos. The new server does not use it. To merge it, see "Reusing the other disks" in ${manualPage('server/recovery.md')}.`,
      )
    const publicBuckets = publicBucketsOf(copy.nodes)
    for (const { bucket, rights } of publicBuckets)
      for (const warning of warnOfLaterAcls(bucket, rights)) printNote(`Warning: ${warning}.`)
    const needsForce = objection !== undefined
    if (json)
      return printJson({
        directory,
        modelChangedAtMs: copy.changedAtMs,
        isComplete,
        missedWrites,
        needsForce,
        unseenStores: survey.unseen,
        unmergedStores,
        public: publicBuckets,
        changed: !dryRun,
        ...advice,
      })
    report(directory, copy, { stores, dryRun, needsForce })
    for (const { bucket, rights } of publicBuckets)
      printLine(showName(`${describePublicBucket(bucket, rights)}.`))
    for (const missed of missedWrites) printLine(describeMissedWrites(missed))
    printLine(`${costOfMissedWrites}.`)
    if (survey.unseen.length > 0)
      printLine(`These stores could not be checked, and may be more recent: ${survey.unseen.join(', ')}.`)
    printLine(
      `Keep the files of any other disk of the old server. To reuse such a disk, see ${manualPage('server/recovery.md')}.`,
    )
    if (dryRun) for (const note of advice.startNotes) printLine(note)
    else printStartAdvice(advice)
  } finally {
    await closeAll(closers)
  }
}

/** Undefined unless a visible disk is known to be a better choice than one of the `directories`. */
async function findObjection(
  { disks, successor, takeoverCommand }: DiskSurvey,
  directories: readonly string[],
): Promise<{ problem: string; advice: string } | undefined> {
  if (successor !== undefined)
    return {
      problem: `${successor} has already taken over from this server`,
      advice: `Start it: ${await readStartCommand(successor)}\nTo make a second, separate server, repeat this with --force.`,
    }
  for (const { path, lack, shardId } of disks) {
    if (lack === undefined || !directories.some((each) => resolve(each) === path)) continue
    const current = disks.find(
      (other) => other.lack === undefined && other.shardId === (shardId ?? other.shardId),
    )
    if (current !== undefined)
      return {
        problem: `${path} ${lack}, and ${current.path} is current`,
        advice: `Run this instead: ${takeoverCommand}\nIf ${current.path} is unusable, repeat your command with --force, which serves without the missed writes.`,
      }
  }
  return undefined
}

interface MissedWrites {
  readonly directory: string
  /** In ms since 1970. Null for a store that has never got a write. */
  readonly sinceMs: number | null
  /** False if the old server may just as well have accepted no further write. */
  readonly isCertain: boolean
}

/** The record of current copies was lost with the data directory, and a store that was unreachable has not heard that it is outdated. */
async function findMissedWrites(
  { outdatedStores }: UsableCopy,
  { directory, storeUuid, store, ownCopy }: PlacedStore,
): Promise<MissedWrites> {
  const recordedMs = ownCopy.outdatedStores?.[storeUuid] ?? outdatedStores?.[storeUuid]
  const sinceMs = recordedMs ?? ((await store.stats()).highestVersionMs || null)
  return { directory, sinceMs, isCertain: recordedMs !== undefined }
}

function describeMissedWrites({ directory, sinceMs, isCertain }: MissedWrites): string {
  const since = sinceMs === null ? 'it was created' : formatTime(sinceMs)
  return isCertain
    ? `${directory} has missed writes since ${since}.`
    : `${directory} has received no write since ${since}, and cannot know whether the old server has accepted any.`
}

function report(
  directory: string,
  { changedAtMs }: UsableCopy,
  { stores, dryRun, needsForce }: { stores: readonly PlacedStore[]; dryRun: boolean; needsForce: boolean },
): void {
  printLine(
    `${directory} ${dryRun ? 'can become' : 'is now'} the data directory of a server${dryRun && needsForce ? ', but only with --force' : ''}.`,
  )
  printLine(
    `Its buckets and keys are as of ${formatTime(changedAtMs)}. If a key was revoked after that, revoke it again.`,
  )
  for (const store of stores.filter(({ isComplete }) => !isComplete))
    printNote(
      `Warning: ${stores.length === 1 ? 'this store' : store.directory} was still being filled or compared, so it may lack photos. Keep the other disks and the backup.`,
    )
  if (dryRun) return
  printLine(
    `It has one copy of each photo, and a new cluster secret in ${join(directory, dataFiles.clusterSecret)}.`,
  )
  const urls = stores.flatMap(({ formerUrl }) => formerUrl ?? [])
  printLine(
    urls.length === 0
      ? 'The old server cannot learn of this takeover unless it sees one of these disks, so make sure that it stays off.'
      : `While it runs, it listens at ${urls.join(', ')} too, and tells the old server there that it was replaced.`,
  )
}

/** The write of the configuration is the one that counts. After a kill before it, the command can be repeated. */
async function takeOver(
  directory: string,
  {
    copy,
    stores: placed,
    inherited,
  }: { copy: UsableCopy; stores: readonly PlacedStore[]; inherited: StartOptions | undefined },
): Promise<void> {
  for (const { store, isComplete } of placed)
    await (isComplete ? store.historyBounds.noteAlone() : store.historyBounds.noteWiped())
  const identity: ServerIdentity = {
    history: [...copy.history, randomUUID()],
    sequence: 0,
    digest: '',
    changedAtMs: copy.changedAtMs,
    retiredSecrets: [...new Set([...copy.retiredSecrets, ...copy.secrets])],
  }
  // From here on, the old server and its secret are refused.
  for (const store of placed) await writeModelCopy(store.directory, { ...copy, ...identity })
  await keepClusterSecret(directory, new Secret(randomBytes(32).toString('hex')))
  await writeImageSettings(directory, inherited)
  if (inherited?.isDrill) await markDrill(directory)
  await writeFormerAddresses(
    directory,
    placed.flatMap(({ formerUrl }) => formerUrl ?? []),
  )
  // A store remembers its id. With several shards, another store under that id would make it look misplaced.
  const stores = placed.map(({ shardId, storeUuid, id, directory: path }, at) => ({
    shardId,
    storeUuid,
    id: placed.length > 1 ? id : undefined,
    directory: at === 0 ? '.' : resolve(path),
  }))
  await noteLostEvents(directory, copy.nodes)
  await writeModelForStores({
    source: copy.nodes,
    target: join(directory, dataFiles.model),
    stores,
    identity,
    startOptions: inherited && JSON.stringify(inherited),
  })
  const details = { configurationAsOf: formatTime(copy.changedAtMs) }
  await recordOrigin(directory, { action: 'takeover', details })
}

/** A disk that has every photo may still have missed the revocation of a key, so the copies of the other disks count too. */
function chooseCopy(opened: readonly OpenStore[], { disks, newest }: DiskSurvey): UsableCopy {
  const own = newestCopy(opened)
  const areInShards = opened.every(({ store }) =>
    disks.some(({ uuid, shardId }) => uuid === store.uuid && shardId !== undefined),
  )
  return newest?.nodes && areInShards && compareVersions(newest, own) === 'newer'
    ? { ...newest, nodes: newest.nodes }
    : own
}

function newestCopy(stores: readonly OpenStore[]): UsableCopy {
  return stores.reduce((newest, next) => {
    const order = compareVersions(next.copy, newest.copy)
    if (order === 'foreign')
      refuse(`${next.directory} and ${newest.directory} belong to different servers`, 'Check the paths.')
    return order === 'newer' || order === 'superseding' ? next : newest
  }).copy
}

type UsableCopy = ModelCopy & { readonly nodes: ModelNodes }

async function requireCopy(directory: string): Promise<UsableCopy> {
  const has = (file: string) => existsSync(join(directory, file))
  const restore = 'Use another copy, or restore a backup: backpack restore --help'
  if ([directory, join(directory, '..')].some((each) => existsSync(join(each, dataFiles.backup))))
    refuse(`${directory} belongs to a backup`, 'Restore it instead: backpack restore --help')
  if (has(dataFiles.model))
    refuse(
      `${directory} is already the data directory of a server`,
      `Start it: ${await readStartCommand(directory)}`,
    )
  if (!has(dataFiles.store))
    refuse(
      `${directory} is not a store`,
      'Give the directory of `backpack serve`, or one of --disk. Is its disk mounted?',
    )
  const copy = await readModelCopy(directory)
  if (copy === undefined)
    refuse(
      `${directory} has no copy of a server's buckets and keys (${modelCopyFile}), so its photos would have no access rules`,
      restore,
    )
  if (copy === 'invalid')
    refuse(`${join(directory, modelCopyFile)} is damaged, or was written by a newer version`, restore)
  const { nodes } = copy
  if (nodes === null)
    refuse(
      `The server of ${directory} has moved to ZooKeeper`,
      `A cluster needs no takeover: its other machines keep serving. To bring this one back, see ${manualPage('machines/recovery.md')}.`,
    )
  return { ...copy, nodes }
}

async function readStartCommand(directory: string): Promise<string> {
  try {
    await using tree = await openServerTree(join(directory, dataFiles.model))
    return startCommandOf(directory, parseStartOptions(await readStartOptions(tree)))
  } catch {
    // `backpack start` says what is wrong with the configuration.
    return startCommandOf(directory, undefined)
  }
}

/** Refuses unless there is exactly one store for each shard. */
function placeInShards(
  { nodes, incompleteStores }: UsableCopy,
  opened: readonly OpenStore[],
  survey: DiskSurvey,
): PlacedStore[] {
  const { servers, shards } = loadModel(nodes)
  const advice = 'Restore a backup instead: backpack restore --help'
  const placed = new Map<string, PlacedStore>()
  for (const { directory, store, copy: ownCopy } of opened) {
    const storeUuid = store.uuid ?? ''
    const [id = '', entry] = [...servers].find(([, server]) => server.store_uuid === storeUuid) ?? []
    const [shardId, shard] =
      [...shards].find(([, { nodes, leaving = [] }]) => [...nodes, ...leaving].includes(id)) ?? []
    if (shardId === undefined || shard === undefined)
      refuse(`${directory} is in no shard of its server, so it has not received its photos`, advice)
    const twin = placed.get(shardId)
    if (twin !== undefined)
      refuse(
        `${twin.directory} and ${directory} both have shard ${shardId}`,
        `Give one directory for each shard: ${survey.takeoverCommand}`,
      )
    const { node, isUnverified } = store.lineage.report()
    const isComplete =
      ![...incompleteStores, ...ownCopy.incompleteStores].includes(storeUuid) &&
      !isUnverified &&
      (shard.nodes.length === 1 || node !== undefined)
    const formerUrl = entry === undefined || entry.local !== undefined ? undefined : urlOf(entry)
    placed.set(shardId, { id, shardId, directory, storeUuid, store, ownCopy, isComplete, formerUrl })
  }
  const missing = [...shards].filter(([id]) => !placed.has(id))
  if (missing.length === 0) return [...placed.values()]
  const places = missing.map(([id, shard]) => {
    const entries = shard.nodes.flatMap((node) => servers.get(node) ?? [])
    return `  shard ${id}: ${entries.map((entry) => entry.local?.directory ?? urlOf(entry)).join(', ')}`
  })
  const given = opened.map(({ directory }) => directory).join(' and ')
  refuse(
    `${given} ${opened.length === 1 ? 'has' : 'have'} only shard ${[...placed.keys()].join(', ')}, and the server also has shard ${missing.map(([id]) => id).join(', ')}`,
    [
      'Add a directory for each other shard. Their copies were:',
      ...places,
      missing.every(([id]) => survey.disks.some(({ shardId }) => shardId === id))
        ? `To use the most recent ones: ${survey.takeoverCommand}`
        : 'If a shard has none left, restore a backup: backpack restore --help',
    ].join('\n'),
  )
}

/** The lock of a store that is opened for writing keeps `backpack serve` out. */
async function openStopped(path: string, { readOnly }: { readOnly: boolean }): Promise<Store> {
  using _progress = new Progress({ label: `opening ${path}`, enabled: true })
  try {
    return await Store.open({ path, readOnly })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'DIRECTORY_LOCKED') throw error
    refuse(
      `${path} is being served by process ${String(detailOf(error, 'pid'))}`,
      'Stop and disable that service first.',
    )
  }
}
