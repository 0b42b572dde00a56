// Gives a size of a photo: from a node of its shard, or else it is made, once for all who ask meanwhile, and given to these nodes.
import { ClusterError, codeOf } from '@backpack/protocol'
import { StoredVariants, readBytes } from '@backpack/store-client'
import type { ImageLimits } from '../../core/image-options.js'
import { queryNode } from '../../core/nodes/query-node.js'
import { orderNodes } from '../../core/nodes/node-order.js'
import type { CoordinatorContext } from '../../core/context.js'
import type { Original } from './original.js'
import { keyOf, type Size } from './variant.js'
import { fromStoredVariant, toStoredVariant } from './stored-variant.js'
import type { Picture } from './work/jobs.js'
import type { Turn, WorkerPool } from './work/worker-pool.js'

/** For so long a size that failed is not tried again. Whoever asks again and again must not keep the child processes busy. */
const pausesMs: Readonly<Record<string, number>> = {
  IMAGE_UNSUPPORTED: 600_000,
  IMAGE_TOO_LARGE: 600_000,
  IMAGE_FAILED: 5_000,
}
const backgroundPauseMs = 600_000
const failuresMax = 10_000

export interface SizedPicture extends Picture {
  /** Whether it had to be made. */
  readonly isNew: boolean
}

interface Failure {
  /** Undefined: it was made, and no node has kept it. */
  readonly error: Error | undefined
  /** On the clock of performance.now(). */
  readonly atMs: number
}

export class VariantMaker {
  readonly counts = { made: 0, found: 0, failed: 0 }
  readonly #parts: CoordinatorContext
  readonly #pool: WorkerPool
  readonly #limits: ImageLimits
  readonly #kept: StoredVariants
  readonly #underWay = new Map<string, { turn: Turn; picture: Promise<SizedPicture | undefined> }>()
  readonly #failures = new Map<string, Failure>()

  constructor(parts: CoordinatorContext, pool: WorkerPool, limits: ImageLimits) {
    this.#parts = parts
    this.#pool = pool
    this.#limits = limits
    this.#kept = new StoredVariants(parts.reads)
  }

  /** Undefined if no node that answers has it in a form that may be served. */
  async find({ shard, photo: { name, version } }: Original, size: Size): Promise<SizedPicture | undefined> {
    const { health, isUp } = this.#parts
    const address = { name, version, key: keyOf(size) }
    for (const node of orderNodes(shard.nodes, name, isUp).filter(isUp)) {
      const stored = await queryNode(health, node, () => this.#kept.get(node, address)).catch(unlessOfNode)
      const picture = stored && fromStoredVariant(stored)
      if (picture === undefined) continue
      this.counts.found++
      return { contentType: picture.contentType, data: picture.data, isNew: false }
    }
    return undefined
  }

  /** Undefined if the original has gone meanwhile. Throws NODES_AWAY and the errors of WorkerPool.run() and Worker.run(). */
  async get(
    original: Original,
    size: Size,
    { isUrgent }: Turn = { isUrgent: true },
  ): Promise<SizedPicture | undefined> {
    const id = idOf(original, size)
    const { error, atMs = 0 } = this.#failures.get(id) ?? {}
    if (error !== undefined && performance.now() - atMs < (pausesMs[codeOf(error) ?? ''] ?? 0)) throw error
    let begun = this.#underWay.get(id)
    if (begun === undefined) {
      const turn = { isUrgent, photoId: `${original.shard.id} ${original.photo.name}` }
      begun = {
        turn,
        picture: this.#findOrMake(original, size, turn).finally(() => this.#underWay.delete(id)),
      }
      this.#underWay.set(id, begun)
    } else if (isUrgent && !begun.turn.isUrgent) {
      begun.turn.isUrgent = true
      this.#pool.hurry()
    }
    return begun.picture
  }

  /** Has it made when there is time. Returns false if that was in vain lately. */
  makeLater(original: Original, size: Size): boolean {
    const id = idOf(original, size)
    const failure = this.#failures.get(id)
    if (failure !== undefined && performance.now() - failure.atMs < backgroundPauseMs) return false
    if (this.#underWay.has(id)) return true
    this.get(original, size, { isUrgent: false }).catch((err: unknown) => {
      this.#parts.log.info({ err, name: original.photo.name }, 'a size was not made ahead')
    })
    return true
  }

  async #findOrMake(original: Original, size: Size, turn: Turn): Promise<SizedPicture | undefined> {
    const found = await this.find(original, size)
    if (found !== undefined) return found
    try {
      const picture = await this.#make(original, size, turn)
      if (picture === undefined) return undefined
      const isKept = await this.#keep(original, size, toStoredVariant(picture))
      this.counts.made++
      if (!isKept) this.#noteFailure(idOf(original, size), undefined)
      return { ...picture, isNew: true }
    } catch (error) {
      this.counts.failed++
      if (Object.hasOwn(pausesMs, codeOf(error) ?? ''))
        this.#noteFailure(idOf(original, size), error as Error)
      throw error
    }
  }

  #make(original: Original, size: Size, turn: Turn): Promise<Picture | undefined> {
    const limits = this.#limits
    const { sizeBytes, contentType } = original.photo
    if (sizeBytes > limits.originalBytesMax) {
      throw contentType.startsWith('image/')
        ? new ClusterError(
            'IMAGE_TOO_LARGE',
            `The original has ${sizeBytes} bytes, and ${limits.originalBytesMax} are allowed`,
          )
        : new ClusterError('IMAGE_UNSUPPORTED', `This is ${contentType}, and no picture`)
    }
    return this.#pool.run(turn, async (worker) => {
      const body = await original.open()
      return (
        body && ((await worker.run({ original: await readBytes(body, sizeBytes), size, limits })) as Picture)
      )
    })
  }

  async #keep({ shard, photo: { name, version } }: Original, size: Size, picture: Picture): Promise<boolean> {
    const { health, isUp } = this.#parts
    const address = { name, version, key: keyOf(size) }
    const kept = shard.nodes
      .filter(isUp)
      .map((node) =>
        queryNode(health, node, () => this.#kept.put(node, address, picture)).catch(unlessOfNode),
      )
    return (await Promise.all(kept)).includes(true)
  }

  #noteFailure(id: string, error: Error | undefined): void {
    if (this.#failures.size >= failuresMax) this.#failures.clear()
    this.#failures.set(id, { error, atMs: performance.now() })
  }
}

function idOf({ shard, photo }: Original, size: Size): string {
  return `${shard.id} ${photo.etag} ${keyOf(size)} ${photo.name}`
}

/** A size can be made again, so no node has to have it or take it. */
function unlessOfNode(error: unknown): undefined {
  if (codeOf(error) === undefined) throw error
  return undefined
}
