// Erases an object or a folder: choose a version above all that it has → record that in every shard → delete every name as of that
// version. The stores overwrite the bytes later. See docs/design/erasure.md.
import { type Actor, enableErasure, readBackupRecords, withAudit } from '@backpack/cluster-model'
import { ClusterError, defaultErasureMs, effectiveRetention, msOfVersion } from '@backpack/protocol'
import { sleep } from '@backpack/system'
import pMap from 'p-map'
import { requireMerged } from '../consistency/completeness.js'
import { withShards } from '../consistency/current-bucket.js'
import { deliverRetention } from './trash/deliver-retention.js'
import type { ObjectHistory } from './versions/history.js'
import { readHistory } from './versions/read-history.js'
import {
  type BucketWriteScope,
  countDeletion,
  prefixOf,
  storedNameOf,
} from '../bucket/objects/bucket-scope.js'
import { EventGuard } from '../bucket/objects/event-guard.js'
import { listNames } from '../bucket/objects/list-names.js'
import { reportRemoval } from '../bucket/objects/report-change.js'
import { eraseName } from '../bucket/objects/erase-name.js'
import { recordErasure } from '../bucket/objects/erasure-records.js'

const namesAtOnce = 32
const uploadIdLength = 32
const attemptsMax = 5
/** Coordinators measure the cluster's time a little differently. After this long, a new object of any of them exceeds the record. */
const clockErrorMs = 100

export interface ErasureOptions {
  /** The key of one object, or a folder with its final slash. */
  readonly target: string
  /** More names are refused before anything is changed. */
  readonly namesMax?: number | undefined
  /** For a plan: it leaves out the versions that are erased already. */
  readonly skipsErased?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  /** Called for each name that is done. */
  readonly onName?: (() => void) | undefined
}

export interface ErasurePlan {
  /** The objects that exist. */
  readonly objects: number
  /** The deleted and overwritten versions that the disks still have. */
  readonly versions: number
  /** Of both together. */
  readonly sizeBytes: number
}

export interface ErasureReceipt extends ErasurePlan {
  readonly erasedAtMs: number
  /** Until then, a rewind of the owner can undo it from the disks. Null without a trash. */
  readonly undoUntilMs: number | null
  readonly goneFromDisksByMs: number
  /** When the last generation with these bytes ends, if every target runs daily. Null without a backup. */
  readonly goneFromBackupsByMs: number | null
}

/** Throws INVALID_OPTIONS, NAME_INVALID and NAME_TOO_LONG, and like readHistory(). */
export async function planErasure(
  scope: BucketWriteScope,
  options: ErasureOptions,
): Promise<ErasurePlan & { readonly highestVersion: string }> {
  const { target, namesMax = Infinity } = options
  // A script with an unset variable must not erase a bucket.
  if (/^\/*$/.test(target))
    refuse('An erasure needs an object or a folder, such as users/1/. It never covers a bucket')
  const stored = storedNameOf(scope, target)
  const plan = { objects: 0, versions: 0, sizeBytes: 0, highestVersion: '' }
  let names = 0
  for await (const { versions } of historyOf(scope, 'photo', options)) {
    if (++names > namesMax)
      refuse(
        `A key may erase at most ${namesMax} objects at once. Erase the subfolders, or run \`backpack erase\``,
      )
    const [current, ...earlier] = versions
    if (!current.isDeletion) plan.objects++
    plan.versions += earlier.filter(({ photo }) => photo !== undefined).length
    for (const { photo } of versions) plan.sizeBytes += photo?.sizeBytes ?? 0
    if (current.version > plan.highestVersion) plan.highestVersion = current.version
  }
  if (
    names === 0 &&
    !target.endsWith('/') &&
    (await listNames(scope, { prefix: `${stored}/` }, 1)).length > 0
  )
    refuse(`There is no object ${JSON.stringify(target)}. To erase the folder, end its name with a slash`)
  return plan
}

/** A repetition finishes an erasure that has failed. Throws like planErasure(), and like an upload and a delete. */
export async function eraseObjects(
  scope: BucketWriteScope,
  options: ErasureOptions & { readonly actor: Actor; readonly onWarning: (warning: string) => void },
): Promise<ErasureReceipt> {
  const { context, bucketName: bucket } = scope
  const { target, actor, onWarning, signal } = options
  await requireMerged(scope)
  const { highestVersion, ...plan } = await planErasure(scope, options)
  const backups = await readBackupRecords(context.tree)
  const events = [{ action: 'erase', bucket, details: { target } }]
  const erase = async () => {
    await using guard = new EventGuard(scope)
    await guard.begin()
    if (context.watch.snapshot.retention?.erasureMs === undefined) {
      await enableErasure(context.tree, defaultErasureMs)
      await deliverRetention(context, signal)
    }
    return msOfVersion(await eraseAbove(scope, highestVersion, { ...options, guard, attempts: attemptsMax }))
  }
  const versionMs = await withAudit(context.tree, { actor, events, onWarning }, erase, () => plan)
  await sleep(clockErrorMs)
  const erasedAtMs = (await context.versions.times()).clockMsOf(versionMs)
  // The stores do not wait for a version from the future.
  const sinceMs = Math.min(erasedAtMs, Date.now())
  const { retention } = context.watch.snapshot
  const { erasureMs = defaultErasureMs } = retention ?? {}
  const { keepDeletedMs } = effectiveRetention(retention)
  const goneFromDisksByMs = sinceMs + erasureMs
  // A target that keeps only the latest state drops the bytes with its next run.
  const keptMs = backups.map(({ keepsMs = 0 }) => keepsMs + defaultErasureMs)
  const goneFromBackupsByMs = backups.length === 0 ? null : goneFromDisksByMs + Math.max(...keptMs)
  return {
    ...plan,
    erasedAtMs,
    undoUntilMs: keepDeletedMs === undefined ? null : sinceMs + Math.min(erasureMs / 2, keepDeletedMs),
    goneFromDisksByMs,
    goneFromBackupsByMs,
  }
}

/**
 * Returns the version of the record. The history is read again, so that it has every write from before the record. Open uploads come
 * first, because they could complete.
 */
async function eraseAbove(
  scope: BucketWriteScope,
  highestVersion: string,
  options: ErasureOptions & { readonly guard: EventGuard; readonly attempts: number },
): Promise<string> {
  const { target, guard, attempts, onName, signal } = options
  if (attempts === 0)
    throw new ClusterError(
      'COORDINATOR_BUSY',
      `${JSON.stringify(target)} keeps changing, so it is not erased`,
    )
  const version = await scope.context.versions.next(highestVersion || undefined)
  await withShards(scope, () => recordErasure(scope, storedNameOf(scope, target), version))
  const isEarlier = (each: { readonly version: string }) => each.version < version
  const erasedUploads = new Set<string>()
  const eraseUpload = async ({ name, versions }: ObjectHistory) => {
    if (!versions.some(isEarlier)) return
    const uploadId = name.slice(-uploadIdLength)
    erasedUploads.add(uploadId)
    await eraseName(scope, prefixOf(scope, 'upload') + name, { version, uploadIds: [uploadId] })
  }
  const eraseObject = async ({ name, versions }: ObjectHistory) => {
    if (!versions.some(isEarlier) && !erasedUploads.has(versions[0].pointer?.uploadId ?? '')) return
    const uploadIds = versions.filter(isEarlier).flatMap(({ pointer }) => pointer?.uploadId ?? [])
    const isDone = await guard.run(name, async () => {
      const existed = await eraseName(scope, prefixOf(scope, 'photo') + name, { version, uploadIds })
      if (existed === true) countDeletion(scope)
      if (existed !== undefined) await reportRemoval(scope, { name, version })
      return existed !== undefined
    })
    // A rewind or a completion may just have given the erased content a later version.
    if (!isDone) {
      const again = { target: name, guard, signal, attempts: attempts - 1 }
      await eraseAbove(scope, (await planErasure(scope, again)).highestVersion, again)
    }
    onName?.()
  }
  await pMap(historyOf(scope, 'upload', options), eraseUpload, { concurrency: namesAtOnce })
  await pMap(historyOf(scope, 'photo', options), eraseObject, { concurrency: namesAtOnce })
  return version
}

/** All that the stores know of the target, which may have been erased before. */
async function* historyOf(
  scope: BucketWriteScope,
  kind: 'photo' | 'upload',
  { target, skipsErased, signal }: ErasureOptions,
): AsyncGenerator<ObjectHistory, void, undefined> {
  const isFolder = target.endsWith('/')
  const query = {
    kind,
    prefix: target,
    sinceMs: 0,
    includesErased: skipsErased !== true,
    signal,
    firstLimit: isFolder ? undefined : namesAtOnce,
  }
  for await (const object of await readHistory(scope, query)) {
    const key = kind === 'photo' ? object.name : object.name.slice(0, -uploadIdLength - 1)
    if (isFolder || key === target) yield object
    // The separator of an upload sorts before all that keys usually have.
    else if (kind === 'photo' || object.name > `${target}\u0002`) return
  }
}

function refuse(message: string): never {
  throw new ClusterError('INVALID_OPTIONS', message)
}
