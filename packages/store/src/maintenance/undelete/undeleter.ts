// Restores blobs that were deleted or overwritten: an older needle of the name is written again, with a new version. So replicas,
// caches and the next undelete see an ordinary upload.
import { namespaceInName } from '@backpack/protocol'
import type { SpaceGuard } from '@backpack/system'
import type { BlobFinder, PresentNeedle } from '../../engine/blob/blob-finder.js'
import { infoOfNeedle } from '../../engine/blob/blob-info.js'
import type { BlobWriter, PutResult } from '../../engine/blob/blob-writer.js'
import type { MemoryBudget } from '../../engine/blob/incoming/memory-budget.js'
import {
  checkPreconditions,
  checkVersion,
  type Preconditions,
  refuseOlder,
  versionMax,
} from '../../engine/blob/put-rules.js'
import { erasuresOf } from '../erase/erasure-records.js'
import { draftOf } from '../compact/move-needle.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { StoreError } from '../../errors.js'
import { encodeName, encodeNewName } from '../../engine/volume/blob-name.js'
import { compareRank, versionMs } from '../../engine/volume/blob-version.js'
import { wholeChecksumBytesMax } from '../../engine/volume/needle-format.js'
import {
  type DeletedVersions,
  describeEarlier,
  ListedVersions,
  type EarlierVersion,
  earlierVersions,
} from './deleted-versions.js'
import { openReplaced } from '../../engine/blob/open-replaced.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { needlesPerNameMax } from '../../changes/name-records.js'
import type { StoreChanges } from '../../changes/store-changes.js'

/** Meanwhile somebody may write under the name, or compaction may move what was found. Then it is searched again. */
const searchesMax = 5
const hourMs = 3_600_000

export interface UndeleteOptions extends Preconditions {
  /** Which blob to restore, as deletedVersions() lists them. Default: the newest that is older than the present one. */
  readonly version?: bigint | undefined
  /**
   * Only for replicas: the version that the blob gets. A second call with the same one changes nothing. If it is missing, this store
   * assigns one.
   */
  readonly newVersion?: bigint | undefined
  /** Identifies the client, such as an address. Clients share the memory for uploads. */
  readonly client?: string | undefined
}

export interface UndeleterContext {
  readonly volumes: VolumeSet
  readonly changes: Pick<StoreChanges, 'needlesOf'>
  readonly finder: BlobFinder
  readonly blobs: BlobWriter
  readonly space: SpaceGuard
  readonly budget: MemoryBudget
  readonly retention: Pick<StoreRetention, 'keepDeletedMs' | 'emptiedAtMs'>
  /** Throws if the store was closed or has failed meanwhile. */
  readonly requireWritable: () => void
}

/** What was found for a name, and its current needle at that time. */
interface Candidates {
  readonly present: PresentNeedle | undefined
  /** The best first. */
  readonly earlier: readonly EarlierVersion[]
}

export class Undeleter {
  readonly #context: UndeleterContext

  constructor(context: UndeleterContext) {
    this.#context = context
  }

  async undelete(name: string, options: UndeleteOptions): Promise<PutResult> {
    const nameBytes = encodeNewName(name)
    checkVersion(options.newVersion)
    const { finder, blobs, requireWritable } = this.#context
    for (let searches = 1; ; searches++) {
      const present = await finder.present(nameBytes)
      checkPreconditions(present, options)
      if (isRepeated(present, options)) return this.#repeat(name, nameBytes)
      if (searches > searchesMax) refuseOlder(present)
      const { version } = options
      const older = present === undefined ? undefined : present.rank.version - 1n
      const { earlier } = await this.#find(
        nameBytes,
        version === undefined ? { to: older } : { from: version, to: version },
      )
      const candidates = { present, earlier }
      const release = await this.#takeMemory(candidates, options.client)
      try {
        requireWritable()
        const result = await blobs.holding(name, () =>
          this.#restoreVersion(name, { ...candidates, nameBytes }, options),
        )
        if (result !== undefined) return result
      } finally {
        release()
      }
    }
  }

  async versions(name: string): Promise<DeletedVersions> {
    const nameBytes = encodeName(name)
    const { finder, volumes, retention } = this.#context
    const { keepDeletedMs } = retention
    for (let searches = 1; ; searches++) {
      const present = (await finder.present(nameBytes))?.rank.version
      const { earlier, emptiedBefore } = await this.#find(nameBytes, { to: present })
      const versions = await describeEarlier(volumes, name, earlier)
      if (versions !== 'moved') return new ListedVersions({ present, versions, keepDeletedMs, emptiedBefore })
      if (searches > searchesMax)
        throw new StoreError('STORE_BUSY', 'Compaction is moving the blobs of this name')
    }
  }

  /** Both versions are included. */
  async #find(
    name: Buffer,
    { from = 0n, to = versionMax }: { from?: bigint | undefined; to?: bigint | undefined },
  ): Promise<{ earlier: EarlierVersion[]; emptiedBefore: bigint | undefined }> {
    const emptiedAtMs = this.#context.retention.emptiedAtMs(namespaceInName(name.toString('utf8')))
    const records = await this.#context.changes.needlesOf(name.toString('utf8'))
    const erasedBefore = (await erasuresOf(this.#context.finder, name.toString('utf8'))).at(-1) ?? 0n
    const earlier = earlierVersions(records.filter(({ version }) => version >= erasedBefore))
      .filter(
        ({ record, replacedAtMs = Number.POSITIVE_INFINITY }) =>
          record.version >= from && record.version <= to && replacedAtMs > emptiedAtMs,
      )
      .slice(0, needlesPerNameMax)
    const newestThen =
      records.find(({ version }) => emptiedAtMs > 0 && versionMs(version) <= emptiedAtMs)?.version ?? 0n
    return { earlier, emptiedBefore: (newestThen > erasedBefore ? newestThen : erasedBefore) || undefined }
  }

  /** Call it while the name is locked. Undefined: what was found is out of date. */
  async #restoreVersion(
    name: string,
    { nameBytes, present, earlier }: Candidates & { readonly nameBytes: Buffer },
    options: UndeleteOptions,
  ): Promise<PutResult | undefined> {
    const { finder, volumes, blobs, space } = this.#context
    if (!isSame(await finder.present(nameBytes), present)) return undefined
    for (const { record } of earlier) {
      const opened = await openReplaced(volumes, { ...record, name: nameBytes }, { withData: true })
      if (opened === 'moved') return undefined
      if (opened === 'unsound') continue
      let claimedBytes = 0
      try {
        const draft = draftOf(opened.found)
        await space.refresh()
        // The writer claims the space of a blob in memory.
        if (!Array.isArray(draft.data)) {
          space.claim(draft.dataLength)
          claimedBytes = draft.dataLength
        }
        return await blobs.putHeld(name, {
          encoded: draft,
          body: { ...draft, release: () => undefined },
          options: { ...options, version: options.newVersion },
        })
      } finally {
        space.settle(claimedBytes)
        opened.release()
      }
    }
    throw this.#gone(options.version)
  }

  /** Handles a retry after the response to the first call was lost. */
  async #repeat(name: string, nameBytes: Buffer): Promise<PutResult> {
    const found = await this.#context.finder.find(nameBytes, { withData: false })
    if (found === undefined) throw this.#gone()
    return Object.assign(infoOfNeedle(name, found.needle, found.entry), { created: false })
  }

  /** A large blob is copied in chunks. */
  async #takeMemory({ earlier }: Candidates, client: string | undefined): Promise<() => void> {
    const { budget } = this.#context
    const largestBytes = earlier.reduce((most, { record }) => Math.max(most, record.lengthBytes), 0)
    const bytes = Math.min(largestBytes, wholeChecksumBytesMax)
    await budget.take(bytes, client)
    return () => budget.release(bytes, client)
  }

  #gone(version?: bigint): StoreError {
    const { keepDeletedMs } = this.#context.retention
    const what =
      version === undefined
        ? 'There is no earlier blob of this name'
        : 'This version of the blob does not exist'
    const retention =
      keepDeletedMs === undefined
        ? 'Without keepDeletedMs (--keep-deleted), a store keeps deleted and overwritten blobs only until their space is needed'
        : `This store keeps deleted and overwritten blobs for ${Number((keepDeletedMs / hourMs).toFixed(1))} h (--keep-deleted)`
    return new StoreError('VERSION_GONE', `${what}. ${retention}`, { keepDeletedMs })
  }
}

/** Throws VERSION_CONFLICT if something newer is there already. */
function isRepeated(present: PresentNeedle | undefined, { newVersion }: UndeleteOptions): boolean {
  if (present === undefined || newVersion === undefined || present.rank.version < newVersion) return false
  return (present.rank.version === newVersion && present.live) || refuseOlder(present)
}

function isSame(one: PresentNeedle | undefined, other: PresentNeedle | undefined): boolean {
  if (one === undefined || other === undefined) return one === other
  return compareRank(one.rank, other.rank) === 0
}
