// Estimates the time and the space of a generation. It counts the objects, and renders the variants of a random few without storing them.
import type { NamedBucket } from '@backpack/cluster-model'
import { ClusterError, codeOf, messageOf } from '@backpack/protocol'
import { usableCores } from '@backpack/system'
import { randomInt } from 'node:crypto'
import {
  type CoreBucket,
  type GenerationPlan,
  type GenerationRequest,
  listedPhotoOfLine,
} from '../../../core/index.js'
import type { ImageConfig } from '../config.js'
import { permittedVariant } from '../serve/public-variants.js'
import { chargedBytesOf, findShortage } from './cache-room.js'
import {
  chooseVariants,
  findCurrent,
  findMissing,
  type GenerationContext,
  isOtherFile,
  parseWanted,
  renderVariants,
} from './photo-variants.js'

const sampledMax = 32
const listingMsMax = 10_000
/** The photo that is being rendered then is finished. */
const samplingMsMax = 5_000

/** See GenerationPlanner. */
export async function planGeneration(
  context: GenerationContext,
  request: GenerationRequest,
): Promise<GenerationPlan> {
  const {
    core,
    images: { config },
  } = context
  const bucket = core.bucket(request.bucket)
  const model = bucket.model()
  const variants = [
    ...new Set(request.variants.length > 0 ? request.variants : (model.presets ?? config.presetTexts)),
  ]
  if (variants.length === 0)
    throw new ClusterError('SIZE_INVALID', 'There are no presets: name the variants, such as w=400')
  // An invalid variant is refused before the listing.
  chooseVariants(config, variants, model.requiredMark)
  const { listed, isCounted, byShard, names } = await survey(bucket, request.prefix, context.signal)
  await core.status.pollNodes()
  const objects = isCounted ? listed : Math.max(listed, await countOfBucket(context, model))
  const { sampled, failures, ...sample } = await renderSample(context, bucket, { names, variants })
  const scale = objects / Math.max(1, sampled)
  // Such a listing has seen only the oldest names, which may be on the oldest shard.
  const shareOf = (id: string) =>
    isCounted ? (byShard.get(id) ?? 0) / Math.max(1, listed) : 1 / model.shards.length
  const [shortage] = model.shards
    .flatMap((shard) => {
      const share = scale * shareOf(shard.id)
      return (
        findShortage(core, shard, { bytes: share * sample.chargedBytes, count: share * sample.count }) ?? []
      )
    })
    .sort((one, other) => one.fitting - other.fitting)
  const processes = Math.min(config.limits.workers, usableCores())
  const warnings = [
    ...(shortage === undefined
      ? []
      : [`It would stop at about ${Math.floor(100 * shortage.fitting)} %. ${shortage.message}`]),
    ...variants
      .filter((text) => !isAllowed(config, model, text))
      .map((text) => `${text} is not an allowed variant, so only signed URLs get it.`),
    ...(failures.length === 0
      ? []
      : [`${failures.length} of the ${sampled} objects in the sample failed. ${failures[0]}`]),
  ]
  return {
    ...request,
    variants,
    namespace: model.namespace,
    objects,
    isCounted,
    sampled,
    processes,
    warnings,
    missingVariants: Math.round(scale * sample.count),
    neededBytes: Math.round(scale * sample.chargedBytes),
    // The objects are examined and read one at a time, beside the work of the processes.
    durationMs: Math.round(scale * Math.max(sample.workMs / processes, sample.lookupMs)),
    fits: shortage === undefined,
  }
}

/** `names` is a uniform sample of the listed objects, in random order. */
async function survey(bucket: CoreBucket, prefix: string, signal: AbortSignal) {
  const untilMs = performance.now() + listingMsMax
  const byShard = new Map<string, number>()
  const names: string[] = []
  let listed = 0
  let after: string | undefined
  do {
    signal.throwIfAborted()
    const page = await bucket.listLines({ prefix, after })
    for (const line of page.lines) {
      const { name, shardId } = listedPhotoOfLine(prefix, line)
      byShard.set(shardId, (byShard.get(shardId) ?? 0) + 1)
      const at = randomInt(++listed)
      if (listed <= sampledMax) names.splice(at, 0, name)
      else if (at < sampledMax) names[at] = name
    }
    after = page.next
  } while (after !== undefined && performance.now() < untilMs)
  return { listed, isCounted: after === undefined, byShard, names }
}

/** A bucket that has not been counted yet has at most the objects of its shards. */
async function countOfBucket({ core }: GenerationContext, { name, shards }: NamedBucket): Promise<number> {
  const counts = shards.map(({ nodes }) =>
    Math.max(0, ...nodes.map(({ id }) => core.status.nodeFigures(id)?.blobs ?? 0)),
  )
  return (await core.usage()).get(name)?.objects ?? counts.reduce((sum, count) => sum + count, 0)
}

async function renderSample(
  context: GenerationContext,
  bucket: CoreBucket,
  { names, variants }: { readonly names: readonly string[]; readonly variants: readonly string[] },
) {
  const {
    core,
    images: { config },
  } = context
  const wanted = chooseVariants(config, variants, bucket.model().requiredMark)
  const sample = { sampled: 0, count: 0, chargedBytes: 0, workMs: 0, lookupMs: 0, failures: [] as string[] }
  const untilMs = performance.now() + samplingMsMax
  for (const name of names) {
    if (performance.now() > untilMs) break
    sample.sampled++
    const original = await findCurrent(core, bucket.storedName(name)).catch(() => undefined)
    if (original === undefined || isOtherFile(config, original.photo)) continue
    const begunAtMs = performance.now()
    const missing = await findMissing(core, original, wanted)
    sample.lookupMs += performance.now() - begunAtMs
    const { pictures, workMs, problem } = await renderVariants(context, original, missing, 'sample')
    sample.workMs += workMs
    sample.count += pictures.length
    for (const { picture } of pictures)
      sample.chargedBytes += chargedBytesOf(original.photo.name, picture.data.length)
    if (typeof problem === 'object') sample.failures.push(`${name}: ${messageOf(problem.error)}`)
  }
  return sample
}

/** Whether an unsigned request for the variant gets that one, and is neither refused nor rounded. */
function isAllowed(config: ImageConfig, { publicVariants }: NamedBucket, text: string): boolean {
  const variant = parseWanted(config, text)
  const right = publicVariants === undefined ? 'object' : 'public variants'
  try {
    return permittedVariant(config, { right, publicVariants }, { sent: '', variant })?.variant === variant
  } catch (error) {
    if (codeOf(error) !== 'SIZE_REFUSED') throw error
    return false
  }
}
