// Matches a variant against listed widths, qualities and aspect ratios. A request that is not listed is only ever served with a listed
// variant, so neither the proportions of originals nor rounding let a client generate more of them. Pure.
import { boundedSides, enlarges, sideMax, type Variant } from '@backpack/images'
import type { ImageConfig } from '../config.js'
import { parseQuery } from '../parse-variant.js'
import { readRatio } from '../../common/image-parameters.js'

export interface AllowList {
  readonly widths: readonly number[]
  readonly qualities: readonly number[]
  /** Such as `16:9`. */
  readonly ratios: readonly string[]
  /** Values of `crop`. */
  readonly crops?: readonly string[] | undefined
}

export interface Permitted {
  /** The reader may get this one, whatever the original is. */
  readonly variant: Variant
  /** Set if the aspect ratio of the original decides. Returns `variant` itself if that is the right one. Throws SIZE_REFUSED. */
  readonly forRatio?: (ratio: number) => Variant
}

/** Libraries round a height, and then derive the heights for other widths from the rounded one. */
const heightErrorMax = 1.5
/** That error grows with the width. All heights in the proportions of the original share one variant, so they can have more room. */
const ownHeightErrorRatio = 0.01

/** Admits no edits but the listed crops: each would multiply the number of variants that an anonymous client can generate. */
export function isListed(list: AllowList, variant: Variant): boolean {
  const { widths, qualities, ratios } = list
  const { width = 0, height, quality } = variant
  return (
    hasListedEdits(list, variant) &&
    widths.includes(width) &&
    (quality === undefined || qualities.includes(quality)) &&
    (height === undefined ||
      ratios.some((ratio) => Math.abs(height - width / readRatio(ratio, 'ratio')) < heightErrorMax))
  )
}

/** The listed variant that stands in for one that is not listed. Calls `refuse` if there is none. */
export function listedSubstitute(
  list: AllowList,
  requested: Variant,
  { unlisted, refuse }: Pick<ImageConfig, 'unlisted'> & { readonly refuse: () => never },
): Permitted {
  const { width, height, fit, edits } = requested
  const side = width ?? height
  const widths = list.widths.filter((each) => each <= sideMax)
  if (!hasListedEdits(list, requested) || requested.isFacts === true) return refuse()
  const quality = requested.quality && roundedUp(list.qualities, requested.quality)
  const ofWidth = (wanted: number): Variant => ({
    ...requested,
    width: roundedUp(widths, wanted) ?? refuse(),
    height: undefined,
    fit: side !== undefined && enlarges(fit) ? 'clip' : 'max',
    quality,
    edits: undefined,
  })
  const variant = ofWidth(side ?? sideMax)
  // A height above the maximum has reduced the width too, which may have been a listed one.
  const hasListedWidth = width !== undefined && (variant.width === width || height === sideMax)
  if (unlisted === 'refuse' && !(hasListedWidth && quality === requested.quality)) return refuse()
  if (height === undefined) return { variant }

  const keepsProportions = fit === 'max' || fit === 'clip'
  const forRatio = (own: number): Variant => {
    if (width === undefined) return ofWidth(Math.round(height * own))
    const spareHeight = height - width / own
    const isOwn = Math.abs(spareHeight) < Math.max(heightErrorMax, height * ownHeightErrorRatio)
    if (isOwn || (keepsProportions && spareHeight > 0)) return variant
    if (unlisted === 'refuse') return refuse()
    if (keepsProportions) return ofWidth(Math.round(height * own))
    const ratio = nearest([own, ...list.ratios.map((text) => readRatio(text, 'ratio'))], width / height)
    return ratio === own ? variant : { ...variant, ...boundedSides(variant, ratio), fit, edits }
  }
  return { variant, forRatio }
}

function hasListedEdits({ crops = [] }: AllowList, { edits }: Variant): boolean {
  const editsOf = (crop: string) =>
    parseQuery(Object.entries({ w: '1', h: '1', fit: 'crop', crop })).variant?.edits
  return edits === undefined || crops.some((crop) => JSON.stringify(editsOf(crop)) === JSON.stringify(edits))
}

/** The largest if all are smaller. Undefined if there are none. */
function roundedUp(listed: readonly number[], wanted: number): number | undefined {
  const sorted = listed.toSorted((one, other) => one - other)
  return sorted.find((each) => each >= wanted) ?? sorted.at(-1)
}

function nearest(ratios: readonly number[], wanted: number): number {
  const distanceOf = (ratio: number) => Math.abs(Math.log(ratio / wanted))
  return ratios.reduce((best, each) => (distanceOf(each) < distanceOf(best) ? each : best))
}
