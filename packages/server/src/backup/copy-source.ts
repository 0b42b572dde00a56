// Copies a server into the segment files of a backup, and decides whether the result may replace the previous backup.
import { nodeDiskFiles, yieldingToClients } from '@backpack/store/internal'
import { refuse } from './problems.js'
import { snapshotSource, type Source, type SourceSnapshot } from './backup-source.js'
import { lagsOf, type NodeState } from './choose-stores.js'
import { keepsHistory } from './keep-policy.js'
import { type BackupContents, totalsOf, volumesOf } from './manifest.js'
import { type Findings, refuseToReplace } from './review-findings.js'
import type { SplitRun } from './split-run.js'
import type { SourceProblem } from './volumes/copy-volume.js'
import { segmentBytesOf, type SegmentFiles } from './volumes/segment-files.js'
import { StoreCopier } from './volumes/store-copier.js'
import { readOwnHistory } from './store-facts.js'

/** Each pass copies only what arrived during the one before, so two are usual. */
const passesMax = 50

export interface CopyOptions {
  readonly directory: string
  readonly segments: SegmentFiles
  readonly previous: BackupContents | undefined
  readonly split: SplitRun
  readonly verify: boolean
  readonly force: boolean
  readonly waitMs: number
  readonly signal: AbortSignal
  readonly onWait: () => void
  readonly onNote: (note: string) => void
  /** Called before each pass with the bytes that it will read, and those that it will add to the target. */
  readonly onPass: (bytes: { readonly toRead: number; readonly toAdd: number }) => void
  /** Called before anything is copied from disks that are not known to be current. */
  readonly onUncertain: () => void
  readonly onBytes: (bytes: number) => void
}

export interface Copied {
  readonly contents: BackupContents
  /** The store directories that the backup is made of. */
  readonly stores: readonly string[]
  readonly problems: readonly string[]
  /** The caller must pass these to reviewFindings() before it commits. */
  readonly findings: Findings
}

const consequences = {
  damaged: 'the backup has no intact copy of that data',
  reverted: 'the backup no longer has that data',
}

export async function copySource(options: CopyOptions): Promise<Copied> {
  const { directory, segments, previous, split, verify, onBytes } = options
  const earlier = previous?.shards.flatMap(({ stores }) => stores.map(({ uuid }) => uuid))
  const copiers = new Map<string | undefined, StoreCopier>()
  const suspect = new Set<string | undefined>()
  for (let pass = 1; pass <= passesMax; pass++) {
    const preferred = new Set(pass === 1 ? earlier : copiers.keys())
    const snapshot = await snapshotSource(directory, {
      ...options,
      preferred,
      suspect,
      wantsBest: pass === 1,
    })
    checkSameServer(directory, snapshot, previous)
    if (snapshot.member === undefined) checkComplete(snapshot, options)
    if (isUncertainSource(snapshot)) options.onUncertain()
    for (const note of changesOfDisk(snapshot, previous)) options.onNote(note)
    const work = snapshot.shards
      .flatMap(({ stores }) => stores)
      .map(({ uuid = '', place }) => {
        const copier =
          copiers.get(uuid) ??
          new StoreCopier({
            directory: place,
            files: yieldingToClients(nodeDiskFiles, place, options.signal),
            segments,
            previous: split.volumesOf(uuid),
            withList: (volume, facts) => split.withList(uuid, volume, facts),
            verify,
            onBytes,
            onNeedles: (sha256, needles) => split.addNeedles(sha256, needles),
          })
        copiers.set(uuid, copier)
        return { uuid, copier, volumes: snapshot.volumes.get(place) ?? [] }
      })
    for (const { copier, volumes } of work) copier.readErasures(volumes)
    options.onPass({
      toRead: work.reduce((sum, { copier, volumes }) => sum + copier.bytesToRead(volumes), 0),
      toAdd: work.reduce((sum, { copier, volumes }) => sum + copier.bytesToAdd(volumes), 0),
    })
    let isDone = true
    for (const { uuid, copier, volumes } of work) {
      if (!(await copier.copy(volumes))) isDone = false
      await segments.sync()
      if (suspect.has(uuid) || copier.problems.every(({ kind }) => kind === 'covered')) continue
      // Another disk may be intact.
      suspect.add(uuid)
      isDone = false
    }
    if (isDone) return conclude(snapshot, copiers, options)
  }
  refuse(
    'Compaction or erasure changes the volumes faster than they can be copied',
    'The previous backup is unchanged. Run the command again: it resumes.',
  )
}

/**
 * A server is recognised by its stores, also after a takeover. If those of a shard are all new, it may have lost its photos. So its
 * identity is enough only for a target whose generations keep them.
 */
export function checkSameServer(
  directory: string,
  { shards, isSingleStore, serverId }: Source,
  previous: BackupContents | undefined,
): void {
  const saved = new Set(previous?.shards.flatMap(({ stores }) => stores.map(({ uuid }) => uuid)))
  const other = shards
    .flatMap(({ nodes }) => nodes)
    .find(({ machine, uuid = '' }) => machine !== undefined && saved.has(uuid))
  if (other !== undefined)
    refuse(
      `The target has the backup of the machine ${other.machine}`,
      'Give each machine a target of its own.',
    )
  const isSameServer = serverId !== undefined && serverId === previous?.serverId
  if (isSameServer && keepsHistory(previous.keep)) return
  for (const { id, nodeUuids } of previous?.shards ?? []) {
    const nodes = shards.find((shard) => shard.id === id)?.nodes ?? []
    const hasStore = nodes.some(({ uuid }) => uuid !== undefined && nodeUuids.includes(uuid))
    // One disk of a server lacks the buckets and keys, and must not replace the server's backup.
    if (hasStore && (isSingleStore !== true || previous?.isSingleStore === true)) continue
    if (isSameServer && !hasStore)
      refuse(
        `All disks of shard ${id} were replaced since the last backup, and the target keeps only one generation`,
        'If the server has lost its photos, restore this backup. Otherwise back up to a new target, and run `backpack backup DIRECTORY TARGET --forget` for this one.',
      )
    refuse(
      `The target has the backup of another server: ${directory} ${hasStore ? 'is only one of its stores' : `has none of the stores of its shard ${id}`}`,
      'If the server has lost its photos, restore this backup. A new or restored server needs a new target.',
    )
  }
}

/** Such a run takes much longer than usual, and may fill the target. */
function changesOfDisk({ shards }: SourceSnapshot, previous: BackupContents | undefined): string[] {
  return shards.flatMap(({ id, stores }) => {
    const saved = previous?.shards.find((shard) => shard.id === id)?.stores
    return stores
      .filter(({ uuid }) => saved?.every((store) => store.uuid !== uuid))
      .map(({ place }) => `The last backup read shard ${id} from another disk, so all of ${place} is copied`)
  })
}

function gapsOf({ shards, member }: SourceSnapshot): string[] {
  const gaps = shards.flatMap(({ id, gap }) =>
    gap === undefined ? [] : [`No local copy of shard ${id} is complete: ${gap}`],
  )
  return [...(member?.doubts ?? []), ...gaps]
}

/** Whether the owner has chosen to serve the shard from a disk that may still lack writes. Only that disk has the uploads since then. */
function isServedByPromotion(shard: SourceSnapshot['shards'][number]): boolean {
  const { nodes, stores, gap } = shard
  const hasCurrent = stores.some(({ lag }) => lag === undefined)
  return (
    (hasCurrent && nodes.some(({ isUnmerged }) => isUnmerged)) ||
    (gap !== undefined && stores.some(({ isPromoted }) => isPromoted))
  )
}

function isUncertainSource(snapshot: SourceSnapshot): boolean {
  return (
    snapshot.shards.some(isServedByPromotion) ||
    (snapshot.member !== undefined && gapsOf(snapshot).length > 0) ||
    snapshot.shards.flatMap(lagsOf).length > 0
  )
}

function checkComplete(snapshot: SourceSnapshot, { force }: CopyOptions): void {
  const gaps = gapsOf(snapshot)
  if (gaps.length === 0 || force || snapshot.shards.some(isServedByPromotion)) return
  refuse(
    gaps.join('\n'),
    'The previous backup is unchanged. Run the server with all its disks until `backpack status` shows that the queue is empty, or use --force to back up what is here.',
  )
}

/** Call it after the copy: compaction raises the bounds before it drops anything. Undefined if a store cannot tell. */
function historyOf(stores: readonly NodeState[]) {
  const histories = stores.flatMap(({ place }) => readOwnHistory(place) ?? [])
  if (histories.length < stores.length || stores.some(({ lineage }) => lineage === 'behind')) return undefined
  return {
    keptSinceMs: Math.max(0, ...histories.map(({ keptSinceMs }) => keptSinceMs)),
    restored: histories.flatMap(({ restored }) => restored),
  }
}

function conclude(
  snapshot: SourceSnapshot,
  copiers: ReadonlyMap<string | undefined, StoreCopier>,
  { previous, force }: CopyOptions,
): Copied {
  const shards = snapshot.shards.map(({ id, nodes, stores, gap }) => ({
    id,
    nodeUuids: nodes.flatMap(({ uuid }) => uuid ?? []),
    stores: stores.map(({ uuid = '' }) => ({
      uuid,
      volumes: copiers.get(uuid)?.volumes ?? [],
      lost: copiers.get(uuid)?.lostWithVolumes,
    })),
    history:
      gap === undefined &&
      lagsOf({ nodes, stores }).length === 0 &&
      (snapshot.member?.doubts.length ?? 0) === 0
        ? historyOf(stores)
        : undefined,
  }))
  const chosen = snapshot.shards.flatMap(({ stores }) => stores)
  const isChosen = (uuid: string | undefined) => chosen.some((store) => store.uuid === uuid)
  const found = [...copiers].flatMap(([uuid, { problems }]) =>
    problems.map(({ kind, path, text, needles }) => ({
      kind,
      text: `${path} ${text}`,
      isInBackup: isChosen(uuid),
      needles,
    })),
  )
  // Compaction moves a damaged photo as it is, so its intact copy may be in a volume that this backup would drop.
  const retained = new Set(volumesOf({ shards }).map(({ superblock }) => superblock))
  const dropsVolumes = volumesOf(previous).some(
    (volume) => segmentBytesOf(volume) > 0 && !retained.has(volume.superblock),
  )
  const emptied = (previous?.shards ?? [])
    .filter((old) => totalsOf({ shards: [old] }).sizeBytes > 0)
    .filter((old) => totalsOf({ shards: shards.filter(({ id }) => id === old.id) }).sizeBytes === 0)
    .map(({ id }) => `Shard ${id} is empty, but was not empty at the last backup`)
  const inBackup = (wanted: SourceProblem['kind']) =>
    found.filter(({ kind, isInBackup }) => isInBackup && kind === wanted)
  const reverted = inBackup('reverted').map(({ text }) => text)
  const damage = inBackup('damaged').map(({ text }) => text)
  const losses = [...(dropsVolumes ? damage : []), ...emptied]
  // A promoted disk is expected to lack data, and its run removes no generation.
  const mayLose = force || snapshot.shards.some(isServedByPromotion)
  if (!mayLose && losses.length > 0) refuseToReplace([...reverted, ...losses])
  const gaps = [...gapsOf(snapshot), ...snapshot.shards.flatMap(lagsOf)]
  const brokenCount = [...copiers.values()].reduce((sum, { brokenSegments }) => sum + brokenSegments.size, 0)
  const isUncertain = isUncertainSource(snapshot) || undefined
  const problems = [
    ...gaps,
    ...(isUncertain ? ['This backup is therefore marked as uncertain, and no generation was removed'] : []),
    ...emptied,
    ...found.flatMap(({ kind, text, isInBackup }) => {
      if (!isInBackup) return `${text}; another disk was backed up instead`
      return kind === 'covered' || (kind === 'reverted' && !mayLose) ? [] : `${text}; ${consequences[kind]}`
    }),
    ...(brokenCount > 0
      ? [`Damaged or missing files of the backup were copied again: ${brokenCount}. Check its disk`]
      : []),
  ]
  const { createdAt, model, isSingleStore, serverId, startOptions } = snapshot
  return {
    contents: { createdAt, model, shards, gaps, isUncertain, damage, isSingleStore, serverId, startOptions },
    stores: chosen.map(({ place }) => place),
    problems,
    findings: { reverted: mayLose ? [] : reverted, covered: inBackup('covered') },
  }
}
