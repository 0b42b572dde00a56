// Provides a variant of a photo. It is read from a node of the photo's shard, or else generated once for all concurrent requests and
// stored on those nodes.
import {
  type ImageFacts,
  type Picture,
  type Priority,
  type Variant,
  videoTypes,
  type Waiter,
  withoutMark,
  type WorkerPool,
} from '@backpack/images'
import { ClusterError, codeOf, detailOf, isAbandonment } from '@backpack/protocol'
import { LRUCache } from 'lru-cache'
import { FailedVariants } from './failed-variants.js'
import { factsVariant } from './parse-variant.js'
import { readOriginal } from './read-original.js'
import { findStored, fromStoredVariant, type StoredPicture, toStoredVariant } from './stored-form.js'
import { keyOf } from './variant-key.js'
import type { AwaitedJob, WaitingRequests } from './waiting-requests.js'
import type { ImageLimits, Core, Original } from '../../core/index.js'

const ratiosMax = 10_000

export interface VariantPicture extends Picture {
  /** Whether it had to be generated. */
  readonly isNew: boolean
  /** The CRC-32 of the data, if it is known. */
  readonly checksum?: number | undefined
}

export interface Demand extends Waiter {
  /** Whether the enlargement is limited. It is called only if the variant must be generated. Default: no. */
  readonly isAnonymous?: (() => boolean) | undefined
  /** Default: a client waits for it. */
  readonly isBackground?: boolean
}

/** What the concurrent requests for one variant share. */
interface Flight extends AwaitedJob {
  readonly found: Promise<VariantPicture | undefined>
  made?: Promise<VariantPicture | undefined>
}

export class VariantMaker {
  readonly counts = { made: 0, found: 0, failed: 0 }
  readonly #core: Core
  readonly #pool: Pick<WorkerPool, 'run' | 'schedule'>
  readonly #limits: ImageLimits
  readonly #waiting: WaitingRequests
  readonly #inFlight = new Map<string, Flight>()
  readonly #failures = new FailedVariants()
  readonly #ratios = new LRUCache<string, number>({ max: ratiosMax })

  constructor(
    core: Core,
    pool: Pick<WorkerPool, 'run' | 'schedule'>,
    limits: ImageLimits,
    waiting: WaitingRequests,
  ) {
    this.#waiting = waiting
    this.#core = core
    this.#pool = pool
    this.#limits = limits
  }

  /** The variant that came with the lookup of the original, if it may be served. */
  prefetched(original: Original): VariantPicture | undefined {
    const stored = original.prefetched?.variant?.stored
    return this.#found(stored && fromStoredVariant(stored))
  }

  /** For a variant that prefetched() has not returned. Undefined if no reachable node has it in a form that may be served. */
  async find(original: Original, variant: Variant): Promise<VariantPicture | undefined> {
    return this.#found(await findStored(this.#core, original, variant))
  }

  #found(picture: StoredPicture | undefined): VariantPicture | undefined {
    if (picture === undefined) return undefined
    this.counts.found++
    const { contentType, data, checksum, frames, isPoster } = picture
    return { contentType, data, checksum, frames, isPoster, isNew: false }
  }

  /** Undefined if the original has gone meanwhile. Throws NODES_AWAY and the errors of WorkerPool.run() and Worker.run(). */
  async get(original: Original, variant: Variant, demand: Demand): Promise<VariantPicture | undefined> {
    const id = idOf(original, variant)
    this.#failures.check(id)
    const flight = this.#inFlight.get(id) ?? this.#beginFlight(original, variant)
    let isOwnJob = false
    const join = () => {
      const { priority } = flight
      const isPromoted = demand.isBackground !== true && priority.kind === 'background'
      if (isPromoted) priority.kind = 'read'
      isOwnJob = flight.made === undefined
      if (isPromoted && !isOwnJob) this.#pool.schedule()
      return (flight.made ??= this.#makeAndStore(original, variant, flight, demand))
    }
    try {
      const found = await flight.found
      if (found !== undefined) return found
      if (demand.isBackground !== true) return await this.#waiting.wait(flight, demand, join)
      flight.priority.waiters.push(demand)
      return await join()
    } catch (error) {
      // The job had the limit of the request that began it.
      const wasLimited = codeOf(error) === 'SIZE_REFUSED' && demand.isAnonymous?.() !== true
      // The parent of a worker has dropped the job before it learned of this request, as after the reload of a page.
      const wasDropped = isAbandonment(error) && demand.isGone?.() !== true
      if (isOwnJob || !(wasLimited || wasDropped)) throw error
      return await this.get(original, variant, demand)
    } finally {
      // The variant was found, or the request got no place.
      if (flight.made === undefined) this.#endFlight(id, flight)
    }
  }

  /** The width of the upright original divided by its height. Undefined if it has gone or cannot be resized. Otherwise like get(). */
  async ratioOf(original: Original, demand: Demand): Promise<number | undefined> {
    const id = idOf(original, factsVariant)
    const known = this.#ratios.get(id)
    if (known !== undefined) return known
    const facts = await this.get(original, factsVariant, demand).catch((error: unknown) => {
      if (codeOf(error) === 'IMAGE_UNSUPPORTED' || codeOf(error) === 'IMAGE_TOO_LARGE') return undefined
      throw error
    })
    if (facts === undefined) return undefined
    const { width, height } = JSON.parse(facts.data.toString()) as ImageFacts
    this.#ratios.set(id, width / height)
    return width / height
  }

  /** Generates the variant in the background. Returns false if a recent attempt was unsuccessful. */
  makeLater(original: Original, variant: Variant, client: string): boolean {
    const id = idOf(original, variant)
    if (this.#failures.isRecent(id)) return false
    if (this.#inFlight.has(id)) return true
    this.get(original, variant, { client, isBackground: true }).catch((err: unknown) => {
      this.#core.log.info({ err, name: original.photo.name }, 'a variant was not pregenerated')
    })
    return true
  }

  #beginFlight(original: Original, variant: Variant): Flight {
    const { name: photoId, sizeBytes: originalBytes } = original.photo
    const priority: Priority = {
      kind: 'background',
      waiters: [],
      photoId,
      variant: withoutMark(variant),
      originalBytes,
    }
    const flight = { priority, hasBegun: false, found: this.find(original, variant) }
    this.#inFlight.set(idOf(original, variant), flight)
    return flight
  }

  #endFlight(id: string, flight: Flight): void {
    if (this.#inFlight.get(id) === flight) this.#inFlight.delete(id)
  }

  async #makeAndStore(
    original: Original,
    variant: Variant,
    flight: Flight,
    demand: Demand,
  ): Promise<VariantPicture | undefined> {
    const id = idOf(original, variant)
    try {
      const picture = await this.#make(
        original,
        { output: variant, limitsEnlargement: demand.isAnonymous?.() },
        flight,
      )
      if (picture === undefined) return undefined
      const isStored = await this.#core.variants.store(original, keyOf(variant), toStoredVariant(picture))
      this.counts.made++
      if (!isStored) this.#failures.noteUnstored(id)
      return { ...picture, isNew: true }
    } catch (error) {
      if (!isAbandonment(error)) this.counts.failed++
      this.#failures.noteError(id, error)
      if (detailOf(error, 'isTooSlow') === true)
        this.#core.log.warn(
          { name: original.photo.name, variant: keyOf(variant) },
          'a variant has exceeded the time limit, and is refused for a day: simplify the image, or raise limits.workMs',
        )
      throw error
    } finally {
      this.#endFlight(id, flight)
    }
  }

  #make(
    original: Original,
    job: { output: Variant; limitsEnlargement: boolean | undefined },
    flight: Flight,
  ): Promise<Picture | undefined> {
    const limits = this.#limits
    const { name, version, sizeBytes, contentType } = original.photo
    if (sizeBytes > limits.originalBytesMax) {
      throw contentType.startsWith('image/')
        ? new ClusterError(
            'IMAGE_TOO_LARGE',
            `The original has ${sizeBytes} bytes, but the limit is ${limits.originalBytesMax}`,
          )
        : notAnImage(contentType)
    }
    const making = this.#pool.run(flight.priority, async (worker) => {
      flight.hasBegun = true
      const body = await original.open()
      if (body === undefined) return undefined
      const bytes = await readOriginal(worker, body, sizeBytes)
      return worker
        .run({ original: bytes, ...job, limits, photo: { id: name, version } })
        .catch((error: unknown) => {
          throw withAdvice(error, limits)
        })
    })
    return making.catch((error: unknown) => {
      // The original may then stand in for its poster.
      const isUnreadVideo = detailOf(error, 'isUnread') === true && contentType.startsWith('video/')
      throw isUnreadVideo ? notAnImage(contentType) : error
    })
  }
}

function notAnImage(contentType: string): ClusterError {
  if (videoTypes.includes(contentType))
    return new ClusterError(
      'IMAGE_UNSUPPORTED',
      'This video is too large for a poster: raise limits.originalBytesMax, or the memory of the server',
      { quotesNothing: true },
    )
  return new ClusterError('IMAGE_UNSUPPORTED', `The content type is ${contentType}, which is not an image`)
}

/** A worker knows only that an enlargement exceeds the limit. The client also learns how to get the variant. */
function withAdvice(error: unknown, { addedPixelsMax }: ImageLimits): unknown {
  const addedPixels = detailOf(error, 'addedPixels')
  if (typeof addedPixels !== 'number') return error
  return new ClusterError(
    'SIZE_REFUSED',
    `Without a signature, a variant may have at most ${addedPixelsMax} pixels more than its original, and this one needs ` +
      `${addedPixels} more: request a smaller one, sign the URL with a key of the bucket, or list its width in the image configuration`,
  )
}

/** A picture that is too long for WebP fails only if that format was requested. */
function idOf({ shard, photo }: Original, variant: Variant): string {
  return `${shard.id} ${photo.etag} ${keyOf(variant)} ${variant.negotiates} ${photo.name}`
}
