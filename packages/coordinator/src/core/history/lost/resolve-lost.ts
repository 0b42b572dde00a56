// Carries out the owner's decision about lost photos: each gets its earlier version, or is deleted.
import { ClusterError, codeOf, msOfVersion, pathOfName } from '@backpack/protocol'
import pMap from 'p-map'
import type { BucketWriteContext, BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import { deleteObject } from '../../bucket/objects/delete-object.js'
import { EventGuard } from '../../bucket/objects/event-guard.js'
import type { LeftPrivate, RewindObject } from '../../bucket/objects/rewind-types.js'
import { deleteAt } from '../../delete/handle-delete.js'
import type { ChooseVersion } from '../rewind/history-source.js'
import { planRewind, rewindBucket } from '../rewind/rewind-bucket.js'
import { chooseVersion, handleDeletedVersions, handleUndelete } from '../undelete/handle-undelete.js'
import { findLost, type LostNeedle, type LostPhoto, type LostSelection } from './find-lost.js'

export interface LostOptions extends LostSelection {
  /** Default: the photos are only listed. */
  readonly action?: 'earlier' | 'delete' | undefined
  readonly dryRun: boolean
}

/** 'unavailable': no earlier version is stored, or it was deleted. 'skipped': somebody has written the name meanwhile. */
export type LostOutcome = 'lost' | 'reverted' | 'deleted' | 'unavailable' | 'skipped'

export interface LostReport {
  readonly photos: readonly (Pick<LostPhoto, 'address' | 'bucket' | 'name' | 'version'> & {
    readonly shard: string
    readonly outcome: LostOutcome
  })[]
  /** The earlier versions that return as private, although they or the lost versions were public. Absent if there is none. */
  readonly leftPrivate?: Readonly<Run['leftPrivate']>
  /** See Losses. Either action removes those of its bucket. */
  readonly leftovers: number
  readonly unchecked: readonly string[]
}

interface Run extends LostOptions {
  readonly outcomes: Map<LostPhoto, LostOutcome>
  readonly leftPrivate: (LeftPrivate & { readonly bucket: string })[]
}

const deletesAtOnce = 8

/** Changes nothing while a store is unchecked, because it may have an intact copy. Throws like a rewind. Repeat it after a failure. */
export async function resolveLost(context: BucketWriteContext, options: LostOptions): Promise<LostReport> {
  const { photos, leftovers, unchecked } = await findLost(context, options)
  const run: Run = { ...options, outcomes: new Map(), leftPrivate: [] }
  let removed: number | undefined
  if (options.action !== undefined && unchecked.length === 0) {
    for (const bucketName of new Set(photos.map(({ bucket }) => bucket))) {
      const own = photos.filter(({ bucket }) => bucket === bucketName)
      if (bucketName === undefined)
        for (const photo of own) run.outcomes.set(photo, await resolveOutsideBuckets(context, photo, run))
      else
        await (options.action === 'delete' ? deleteObjects : revertObjects)({ context, bucketName }, own, run)
    }
    if (!options.dryRun) removed = await removeLeftovers(context, options)
  }
  return {
    photos: photos.map((photo) => {
      const { address, bucket, name, shard, version } = photo
      return { address, bucket, name, shard: shard.id, version, outcome: run.outcomes.get(photo) ?? 'lost' }
    }),
    ...(run.leftPrivate.length > 0 && { leftPrivate: run.leftPrivate }),
    leftovers: removed ?? leftovers.length,
    unchecked,
  }
}

async function deleteObjects(
  scope: BucketWriteScope,
  photos: readonly LostPhoto[],
  { dryRun, outcomes, signal }: Run,
): Promise<void> {
  await using guard = new EventGuard(scope)
  if (!dryRun) await guard.begin()
  const remove = async (photo: LostPhoto) => {
    signal.throwIfAborted()
    try {
      if (!dryRun) await guard.run(photo.name, () => deleteObject(scope, photo.name, { ifMatch: photo.etag }))
      outcomes.set(photo, 'deleted')
    } catch (error) {
      if (codeOf(error) !== 'PRECONDITION_FAILED') throw error
      outcomes.set(photo, 'skipped')
    }
  }
  // No delete may be in flight when the guard ends.
  for (let at = 0; at < photos.length; at += deletesAtOnce)
    for (const result of await Promise.allSettled(photos.slice(at, at + deletesAtOnce).map(remove)))
      if (result.status === 'rejected') throw result.reason
}

async function revertObjects(
  scope: BucketWriteScope,
  photos: readonly LostPhoto[],
  { dryRun, outcomes, leftPrivate, signal }: Run,
): Promise<void> {
  const byName = new Map(photos.map((photo) => [photo.name, photo]))
  for (const photo of photos) outcomes.set(photo, 'unavailable')
  const choose: ChooseVersion = ({ name, versions: [current, ...older] }) => {
    const lost = byName.get(name)
    if (lost === undefined) return undefined
    // A change of tags keeps the parts, so the version before it lacks the same ones.
    const earlier = older.find(
      ({ isDeletion, photo, pointer }) =>
        isDeletion ||
        (photo !== undefined && (pointer === undefined || pointer.uploadId !== current.pointer?.uploadId)),
    )
    if (earlier?.photo === undefined) return undefined
    return { version: earlier, mayReplace: current.version === lost.version }
  }
  choose.isLostOnly = true
  const onObject = ({ name, outcome }: RewindObject) => {
    if (outcome === 'restored' || outcome === 'skipped')
      outcomes.set(byName.get(name) as LostPhoto, outcome === 'restored' ? 'reverted' : outcome)
  }
  const onLeftPrivate = (object: LeftPrivate) =>
    void leftPrivate.push({ bucket: scope.bucketName, ...object })
  let prefix = photos[0]?.name ?? ''
  while (photos.at(-1)?.name.startsWith(prefix) === false || !prefix.isWellFormed())
    prefix = prefix.slice(0, -1)
  await (dryRun ? planRewind : rewindBucket)(
    scope,
    { prefix, toMs: 0, signal, onObject, onLeftPrivate },
    choose,
  )
}

async function resolveOutsideBuckets(
  context: BucketWriteContext,
  photo: LostPhoto,
  { action, dryRun, signal }: Run,
): Promise<LostOutcome> {
  signal.throwIfAborted()
  if (action === 'delete') return dryRun ? 'deleted' : deleteVersion(context, photo)
  const address = { shardId: photo.shard.id, name: photo.name }
  const versions = await handleDeletedVersions(context, address)
  if (versions.present !== photo.version) return 'skipped'
  const earlier = chooseVersion(versions, undefined)
  // The list takes the lost version itself for a delete if a node has missed it.
  const wasDeleted = earlier?.deleted === true && earlier.replacedAtMs !== msOfVersion(photo.version)
  if (earlier === undefined || wasDeleted) return 'unavailable'
  if (!dryRun) await handleUndelete(context, { ...address, version: earlier.version })
  return 'reverted'
}

/** Returns their number. It searches again, because the lost parts of the resolved objects have just become leftovers. */
async function removeLeftovers(context: BucketWriteContext, selection: LostSelection): Promise<number> {
  const { leftovers, unchecked } = await findLost(context, selection)
  if (unchecked.length > 0) throw storeFailed()
  await pMap(leftovers, (needle) => deleteVersion(context, needle), {
    concurrency: deletesAtOnce,
    signal: selection.signal,
  })
  return leftovers.length
}

/** The tombstone has the lost version, so it loses to every later write. */
async function deleteVersion(
  context: BucketWriteContext,
  { shard, name, version }: LostNeedle,
): Promise<LostOutcome> {
  const results = await Promise.all(
    shard.nodes.map((node) => deleteAt(context, node, pathOfName(name), version)),
  )
  if (results.includes(undefined)) throw storeFailed()
  return results.some((result) => result?.outcome === 'older') ? 'skipped' : 'deleted'
}

function storeFailed(): ClusterError {
  return new ClusterError('NODES_AWAY', 'A store has failed meanwhile: repeat the command when it is back')
}
