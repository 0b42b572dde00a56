// Finds and renders the variants that one stored photo lacks. The plan and the generation itself share this.
import {
  modernSideMax,
  type Picture,
  type Priority,
  sniff,
  type Variant,
  withinSide,
  withoutMark,
} from '@backpack/images'
import { ClusterError, codeOf, detailOf, messageOf } from '@backpack/protocol'
import type { Core, Original, Photo } from '../../../core/index.js'
import type { ImageConfig } from '../config.js'
import type { ImageContext } from '../open-images.js'
import { parseVariantText } from '../parse-variant.js'
import { asPregenerated, otherType } from '../pregenerated.js'
import { readOriginal } from '../read-original.js'
import { findStored } from '../stored-form.js'
import { keyOf } from '../variant-key.js'

export interface GenerationContext {
  readonly core: Core
  readonly images: ImageContext
  readonly signal: AbortSignal
}

export interface Rendering {
  readonly pictures: readonly { readonly variant: Variant; readonly picture: Picture }[]
  /** Why other variants are lacking. 'changed': the photo was deleted or replaced. */
  readonly problem: 'changed' | 'not an image' | { readonly error: unknown } | undefined
  /** For how long it has used an image process. */
  readonly workMs: number
}

/** Generations take turns with the clients under this name. */
const client = 'generation'

/** Throws SIZE_INVALID. */
export function parseWanted({ sizes }: ImageConfig, text: string): Variant {
  try {
    return sizes.get(text) ?? parseVariantText(text)
  } catch (error) {
    const names =
      sizes.size === 0
        ? 'The image configuration has no named sizes'
        : `The named sizes are ${[...sizes.keys()].join(', ')}`
    throw new ClusterError(
      'SIZE_INVALID',
      `${text}: ${messageOf(error)}${text.includes('=') ? '' : `. ${names}`}`,
    )
  }
}

/** Each variant once, as the visitors of the bucket get it. Throws SIZE_INVALID and MARK_MISSING. */
export function chooseVariants(
  config: ImageConfig,
  texts: readonly string[],
  requiredMark: string | undefined,
): Variant[] {
  const variants = texts.map((text) => asPregenerated(config, parseWanted(config, text), requiredMark))
  return [...new Map(variants.map((variant) => [keyOf(variant), variant])).values()]
}

/** Judges without reading it. */
export function isOtherFile({ limits }: ImageConfig, { sizeBytes, contentType }: Photo): boolean {
  return (
    sizeBytes === 0 ||
    otherType.test(contentType) ||
    (sizeBytes > limits.originalBytesMax && !contentType.startsWith('image/'))
  )
}

/** The variants that a request would have to generate. */
export async function findMissing(
  core: Core,
  original: Original,
  variants: readonly Variant[],
): Promise<Variant[]> {
  const found = await Promise.all(variants.map((variant) => findStored(core, original, variant)))
  return variants.filter((_, at) => found[at] === undefined)
}

/**
 * Renders the variants in one image process, so that they share a decode. A bulk job returns the process between two variants if another
 * job is waiting. A sample is urgent instead. Throws the errors that say nothing about the photo, such as COORDINATOR_BUSY.
 */
export async function renderVariants(
  { images: { config, pool }, signal }: GenerationContext,
  original: Original,
  variants: readonly Variant[],
  purpose: 'bulk' | 'sample',
): Promise<Rendering> {
  const { limits } = config
  const { name, version, sizeBytes } = original.photo
  const pending = [...variants]
  const pictures: Rendering['pictures'][number][] = []
  let problem: Rendering['problem']
  let workMs = 0
  if (sizeBytes > limits.originalBytesMax) {
    const message = `The original has ${sizeBytes} bytes, but the limit is ${limits.originalBytesMax}`
    return { pictures, workMs, problem: { error: new ClusterError('IMAGE_TOO_LARGE', message) } }
  }
  const isBulk = purpose === 'bulk'
  while (pending.length > 0) {
    signal.throwIfAborted()
    const waiters = [{ client, isGone: () => signal.aborted }]
    const priority: Priority = {
      kind: isBulk ? 'bulk' : 'read',
      waiters,
      photoId: name,
      originalBytes: sizeBytes,
    }
    const turn = pool.run(priority, async (worker) => {
      const openedAtMs = performance.now()
      const body = await original.open()
      if (body === undefined) return 'changed'
      const job = { original: await readOriginal(worker, body, sizeBytes), limits }
      workMs += performance.now() - openedAtMs
      try {
        // The start of a process must not count in the estimate.
        if (!isBulk && !worker.isUsed) await worker.run({ ...job, output: 'header' })
        do {
          const [variant, ...upcoming] = pending as [Variant, ...Variant[]]
          const begunAtMs = performance.now()
          const photo = { id: name, version, upcoming: upcoming.map(withoutMark) }
          pictures.push({ variant, picture: await worker.run({ ...job, output: variant, photo }) })
          workMs += performance.now() - begunAtMs
          pending.shift()
        } while (pending.length > 0 && !signal.aborted && !(isBulk && worker.isWanted()))
        return undefined
      } catch (error) {
        const isImage = async () => (await sniff(job.original))?.startsWith('image/') === true
        if (codeOf(error) === 'IMAGE_UNSUPPORTED' && !(await isImage())) return 'not an image'
        throw error
      }
    })
    try {
      const end = await turn
      if (end !== undefined) return { pictures, workMs, problem: end }
    } catch (error) {
      if (isTemporary(error)) throw error
      const failed = pending.shift() as Variant
      // A request falls back to this one.
      const reduced =
        detailOf(error, 'isTooLongForWebp') === true ? withinSide(failed, modernSideMax) : failed
      if (keyOf(reduced) !== keyOf(failed)) pending.push(reduced)
      else problem ??= { error }
      if (codeOf(error) === 'IMAGE_UNSUPPORTED') break
    }
  }
  return { pictures, workMs, problem }
}

const temporaryCodes: ReadonlySet<string | undefined> = new Set([
  'COORDINATOR_BUSY',
  'LISTING_INCOMPLETE',
  'NODES_AWAY',
  'TREE_AWAY',
])

/** Whether the same work can succeed later. */
export function isTemporary(error: unknown): boolean {
  return temporaryCodes.has(codeOf(error)) && detailOf(error, 'damaged') !== true
}

/** Undefined if it was deleted. Throws NODES_AWAY. */
export function findCurrent(core: Core, name: string): Promise<Original | undefined> {
  return core.variants.findOriginal({ name }).catch((error: unknown) => {
    if (codeOf(error) !== 'BLOB_MISSING') throw error
    return undefined
  })
}
