// Compares a whole origin with its bucket for a command: before the move, during it, and before the origin is removed.
import { type BucketOrigin, hasKeptOrigin, type NamedBucket } from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import { anySignal, ThreadSlices } from '@backpack/system'
import type { OriginAddress, SourceEntry, SourceItem } from '@backpack/transfer'
import { setMaxListeners } from 'node:events'
import { buffer } from 'node:stream/consumers'
import pMap, { pMapIterable } from 'p-map'
import { bucketOf } from '../../consistency/current-bucket.js'
import { existingIn, findName, isLost } from '../../consistency/find-name.js'
import { isPublicObject, publicAcl } from '../../object-attributes.js'
import { arrivesPublic, fetchedVersionOf, setsAcls } from '../../origin-reader.js'
import { measurementsOf } from '../../placement/choose-shard.js'
import { needleBytes, roomOf } from '../../placement/exclude-shard.js'
import { damageCheck } from '../find-damage.js'
import { admitImage, checkAnnounced } from '../objects/admit-image.js'
import { type BucketWriteScope, prefixOf, storedNameOf } from '../objects/bucket-scope.js'
import type { Bucket, InternalOptions, PhotoBody } from '../objects/bucket.js'
import { EventGuard } from '../objects/event-guard.js'
import { walkNames } from '../objects/list-names.js'
import { photoOf } from '../objects/photo-of.js'
import {
  batchesOf,
  type Comparison,
  EntryJudge,
  type Judgement,
  readItem,
  readMetadata,
  verdictOfError,
} from './entry-judge.js'
import { isUncopied, leftBehind, type LeftBehindCause, type Verdict } from './left-behind.js'
import { addTo, countEntry, noTallies, type Tallies, type Tally } from './origin-progress.js'
import { fetchMsOf } from './origins.js'
import { codesOfRefusal, metadataOfItem, oversizeOf } from './store-fetched.js'
import { foldersOf, mayOmitObjects, parentFinder } from '../objects/unlisted-objects.js'

const concurrency = 16
const absentMax = 100_000
/** Each inspection holds a whole image in memory, and waits for a worker. */
const inspectionsMax = 2

/** `path` is its place in the origin, and `name` is its name in the bucket. */
export type SurveyedEntry = Verdict & { readonly path: string; readonly name: string | undefined }

export interface SurveyOptions {
  readonly setting: BucketOrigin
  /** For an origin that is not set yet. */
  readonly planned?: Pick<OriginAddress, 'key'>
  /** The origin's version is stored for conflicts with these causes. */
  readonly replaces?: readonly LeftBehindCause[]
  readonly onReplaced?: ((name: string) => void) | undefined
  /** The survey waits for it. */
  readonly onEntries: (entries: readonly SurveyedEntry[]) => Promise<void>
  readonly signal: AbortSignal
}

export interface Survey extends Tallies {
  copiedCount: number
  supersededCount: number
  replacedCount: number
  /** Conflicts whose replacement has failed. */
  unreplacedCount: number
  /** The size of the entries that the background copy has yet to store. */
  uncopiedBytes: number
  /** The same with an upper estimate for their names and metadata. */
  neededBytes: number
  availableBytes: number
  /** Objects that the origin has served, but does not list. */
  readonly unlisted: Tally
  /** The ACLs that the uncopied entries will get. They are counted only for a planned origin of a bucket with object ACLs. */
  publicCount: number
  privateCount: number
}

type Writer = Pick<Bucket<PhotoBody, InternalOptions>, 'put'>

/** Throws if a part of the origin or of the bucket could not be examined. */
export async function surveyOrigin(
  scope: BucketWriteScope,
  writer: Writer,
  options: SurveyOptions,
): Promise<Survey> {
  const { setting, planned } = options
  const bucket: NamedBucket = { ...bucketOf(scope), origin: setting }
  await using guard = new EventGuard(scope)
  if ((options.replaces ?? []).length > 0) await guard.begin()
  const guarded: Writer = { put: (name, ...rest) => guard.run(name, () => writer.put(name, ...rest)) }
  const origin = await scope.context.origins.connect(bucket, planned)
  const signal = anySignal([options.signal])
  setMaxListeners(0, signal)
  try {
    const isDamaged = await damageCheck(scope, { prefix: undefined, readsAll: false })
    return await new Surveyor({ scope, setting, origin, signal, isDamaged }, guarded, options).run()
  } finally {
    await origin.close()
  }
}

class Surveyor {
  readonly #comparison: Comparison
  readonly #writer: Writer
  readonly #options: SurveyOptions
  readonly #judge: EntryJudge
  /** Objects of the origin that the bucket may lack, and that can hide others too. */
  readonly #absent = new Set<string>()
  readonly #survey: Survey = {
    ...noTallies(),
    copiedCount: 0,
    supersededCount: 0,
    replacedCount: 0,
    unreplacedCount: 0,
    uncopiedBytes: 0,
    neededBytes: 0,
    availableBytes: 0,
    unlisted: { count: 0, examples: [] },
    publicCount: 0,
    privateCount: 0,
  }

  constructor(comparison: Comparison, writer: Writer, options: SurveyOptions) {
    this.#comparison = comparison
    this.#writer = writer
    this.#options = options
    this.#judge = new EntryJudge(comparison)
  }

  async run(): Promise<Survey> {
    const { scope, setting } = this.#comparison
    const parentOf = parentFinder()
    let mayBeIncomplete = mayOmitObjects(setting)
    const slices = new ThreadSlices()
    for await (const batch of batchesOf(this.#comparison)) {
      if (slices.isOver) await slices.next()
      // A service that lists one nested object lists them all.
      mayBeIncomplete &&= !batch.some((entry) => entry.kind === 'item' && parentOf(entry.name) !== undefined)
      await this.#judge.prepare(batch)
      await this.#examine(batch)
    }
    if (mayBeIncomplete) await this.#examineUnlisted()
    await scope.context.nodeStats.pollNow()
    const measurements = measurementsOf(scope.context)
    const availableBytes = bucketOf(scope).shards.reduce((sum, shard) => sum + roomOf(shard, measurements), 0)
    return { ...this.#survey, availableBytes }
  }

  async #examineUnlisted(): Promise<void> {
    const { scope, origin, signal } = this.#comparison
    const prefix = prefixOf(scope, 'photo')
    const parentOf = parentFinder()
    const absent = this.#absent
    async function* nestedNames() {
      for await (const line of walkNames(scope, { prefix })) {
        signal.throwIfAborted()
        const name = line.name.slice(prefix.length)
        const parent = parentOf(name) ?? foldersOf(name).find((folder) => absent.has(folder))
        if (parent !== undefined) yield { name, parent }
      }
    }
    const examine = async ({ name, parent }: { name: string; parent: string }) => {
      const inTime = anySignal([signal, AbortSignal.timeout(fetchMsOf(0))])
      const item = (await origin.has(parent, inTime)) ? await origin.find(name, inTime) : undefined
      if (item === undefined) return
      addTo(this.#survey.unlisted, item.origin)
      await this.#examine([{ ...item, load: (stop) => origin.find(name, stop) }])
    }
    for await (const _ of pMapIterable(nestedNames(), examine, { concurrency })) signal.throwIfAborted()
  }

  async #examine(batch: readonly SourceEntry[]): Promise<void> {
    const judged = await pMap(
      batch,
      async (entry) => ({ entry, judgement: await this.#judge.judge(entry) }),
      { concurrency },
    )
    const isInspected = bucketOf(this.#comparison.scope).acceptedImages !== undefined
    const concluded = await pMap(
      judged,
      async ({ entry, judgement }) => ({ entry, verdict: await this.#conclude(entry, judgement) }),
      { concurrency: isInspected ? inspectionsMax : concurrency },
    )
    const survey = this.#survey
    for (const { entry, verdict } of concluded) {
      countEntry(survey, entry, verdict)
      if (verdict.state === 'copied') survey.copiedCount++
      if (verdict.state === 'superseded') survey.supersededCount++
      if (
        verdict.state !== 'copied' &&
        entry.kind === 'item' &&
        !isUncopied(verdict) &&
        this.#absent.size < absentMax
      )
        this.#absent.add(entry.name)
      if (entry.kind !== 'item' || !isUncopied(verdict)) continue
      survey.uncopiedBytes += entry.sizeBytes
      survey.neededBytes += entry.sizeBytes + needleBytes + 2 * Buffer.byteLength(entry.name)
    }
    await this.#options.onEntries(
      concluded.map(({ entry, verdict }) => ({ path: entry.origin, name: entry.name, ...verdict })),
    )
  }

  async #conclude(entry: SourceEntry, { storedEtag, ...verdict }: Judgement): Promise<Verdict> {
    if (entry.kind !== 'item' || verdict.state !== 'left-behind') return verdict
    try {
      if (isUncopied(verdict)) {
        const obstacle = await this.#findObstacle(entry)
        if (obstacle === undefined) await this.#countAcl(entry)
        return obstacle ?? verdict
      }
      if (this.#options.replaces?.includes(verdict.cause) !== true) return verdict
      return await this.#replace(entry, storedEtag)
    } catch (error) {
      if (!isUncopied(verdict)) this.#survey.unreplacedCount++
      return codesOfRefusal.has(codeOf(error))
        ? leftBehind('not-accepted', messageOf(error))
        : verdictOfError(error)
    }
  }

  async #countAcl(item: SourceItem): Promise<void> {
    const { scope, setting } = this.#comparison
    if (this.#options.planned === undefined || bucketOf(scope).objectAcls === undefined) return
    const described =
      setting.options?.acls === true
        ? await readMetadata(this.#comparison, item, (found) => found ?? item)
        : item
    const bucket = bucketOf(scope)
    const isKept = !setsAcls(setting) && hasKeptOrigin(bucket) && isPublicObject(bucket, { name: item.name })
    if (isKept || arrivesPublic(setting, described)) this.#survey.publicCount++
    else this.#survey.privateCount++
  }

  /** Makes the checks of a fetch, and stores nothing. */
  async #findObstacle(item: SourceItem): Promise<Verdict | undefined> {
    const { scope } = this.#comparison
    const oversize = oversizeOf(scope, item)
    if (oversize !== undefined) return leftBehind('too-large', oversize)
    checkAnnounced(scope, item)
    if (item.requireReadable !== undefined)
      await readItem(this.#comparison, item, async (found) => {
        await item.requireReadable?.()
        return found
      })
    if (bucketOf(scope).acceptedImages === undefined) return undefined
    const image = await readItem(this.#comparison, item, async (found) => ({
      ...found,
      body: await buffer(found.open()),
    }))
    await admitImage(scope, image)
    return undefined
  }

  /** An upload or delete that the application makes meanwhile fails the condition, and stays. */
  async #replace(item: SourceItem, storedEtag: string | undefined): Promise<Verdict> {
    const found = await readItem(this.#comparison, item, (each) => Promise.resolve(each))
    const { sizeBytes, expiresAtMs } = found
    const { contentType, headers, attributes } = metadataOfItem(this.#comparison.scope, found)
    const acl = await this.#aclOfReplacement(item.name, attributes.acl)
    const condition = storedEtag === undefined ? { ifNoneMatch: '*' } : { ifMatch: storedEtag }
    try {
      await this.#writer.put(item.name, found.open(), {
        sizeBytes,
        expiresAtMs,
        contentType,
        headers,
        attributes: { ...attributes, acl },
        ...condition,
      })
    } catch (error) {
      if (codeOf(error) !== 'PRECONDITION_FAILED') throw error
      const { storedEtag: _, ...verdict } = await this.#judge.judge(item)
      if (verdict.state === 'left-behind') this.#survey.unreplacedCount++
      return verdict
    }
    this.#survey.replacedCount++
    this.#options.onReplaced?.(item.name)
    return { state: 'copied' }
  }

  /** `given` is the ACL that a fetch would store. */
  async #aclOfReplacement(name: string, given: string | undefined): Promise<string | undefined> {
    const { scope, setting, isDamaged } = this.#comparison
    const bucket = bucketOf(scope)
    if (bucket.objectAcls === undefined) return given
    const live = existingIn(await findName(scope, storedNameOf(scope, name)))
    const isFetched = live?.version === fetchedVersionOf(setting)
    const wasPublic = isLost(live)
      ? isFetched
      : isPublicObject(bucket, live && photoOf(name, live.shard.id, live.blob))
    // An upload needs an ACL. A file that is public only by its name gets that of the object which it replaces.
    if (given === undefined && isPublicObject(bucket, { name })) return wasPublic ? publicAcl : undefined
    // The repair of an object must not undo its withdrawal, even if that is lost too.
    const isRepair = isLost(live) || (await isDamaged?.(name, undefined)) === true
    return isRepair && !isFetched && !wasPublic ? undefined : given
  }
}
