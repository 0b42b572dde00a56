// Describes the variant caches of all stores, and judges whether they are too small for the traffic. Pure.
import { type ClusterSnapshot, nameOfStore } from '@backpack/cluster-model'
import { countOf, describeAge, formatBytes } from '@backpack/system'
import type { NodeFigures, VariantFigures } from '../nodes/measurements.js'

/** `variantCache` in `status --json`. */
export interface VariantCache {
  /** The requests for variants since the start. */
  readonly hits: number
  readonly misses: number
  /** The one that evicts the youngest variants comes first, or else the fullest. */
  readonly stores: readonly (VariantFigures & {
    readonly node: string
    readonly name: string
    readonly summary: string
  })[]
  /** Set if the cache is too small. */
  readonly warning?: { readonly says: string; readonly remedy: string } | undefined
}

const evictionAgeMsMin = 7 * 86_400_000
const hitRatioMin = 0.9
const requestsMin = 100

const remedies = {
  size: 'Restart with a larger `--sizes-bytes-max`.',
  memory: 'Add memory, or restart with `--sizes-bytes-max`, which replaces the limit of 5 % of the memory.',
  disk: 'Free or add disk space. Photos take precedence over variants.',
}

/** Undefined if variants are not in use. */
export function describeVariantCache(
  model: ClusterSnapshot,
  figuresOf: (node: string) => NodeFigures | undefined,
  { hits, misses }: Pick<VariantCache, 'hits' | 'misses'>,
): VariantCache | undefined {
  const ageOf = ({ evictionAgeMs = Number.MAX_VALUE }: VariantFigures) => evictionAgeMs
  const stores = [...model.shards.values()]
    .flatMap(({ nodes }) => nodes)
    .flatMap(({ id }) => {
      const figures = figuresOf(id)?.variants
      if (figures === undefined) return []
      return { node: id, name: nameOfStore(model, 'Store', id), ...figures, summary: summarise(figures) }
    })
    .sort((one, other) => ageOf(one) - ageOf(other) || other.usedRatio - one.usedRatio)
  const [worst] = stores
  const requests = hits + misses
  if (worst === undefined || (requests === 0 && stores.every(({ count }) => count === 0))) return undefined
  if (requests < requestsMin || hits >= hitRatioMin * requests || ageOf(worst) >= evictionAgeMsMin)
    return { hits, misses, stores }
  const says = `The variant cache is too small: its hit rate is ${Math.floor((100 * hits) / requests)} %. ${worst.name}: ${worst.summary}`
  const remedy = `${remedies[worst.limitedBy]} An allow-list reduces the number of variants.`
  return { hits, misses, stores, warning: { says, remedy } }
}

function summarise({
  count,
  diskBytes,
  bytesMax,
  limitedBy,
  usedRatio,
  evictionAgeMs,
}: VariantFigures): string {
  if (bytesMax === 0) return 'disabled'
  const limit = { size: formatBytes(bytesMax), memory: 'its memory', disk: 'the free space' }[limitedBy]
  const evicts =
    evictionAgeMs === undefined || count === 0 ? '' : `, evicted after ${describeAge(evictionAgeMs)}`
  return `${Math.round(100 * usedRatio)} % of ${limit} used, ${countOf(count, 'variant')} in ${formatBytes(diskBytes)}${evicts}`
}
