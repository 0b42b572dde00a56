// Decides which variant a request is for, and whether the site allows it. Pure.
import type { Variant } from '@backpack/images'
import { ClusterError } from '@backpack/protocol'
import { LRUCache } from 'lru-cache'
import { createHash, timingSafeEqual } from 'node:crypto'
import type { Target } from '../../common/target.js'
import type { ImageConfig } from '../config.js'
import { affectsVariant, isHarmless, readParameters } from '../../common/image-parameters.js'
import { type ParsedQuery, parseQuery } from '../parse-variant.js'
import { isListed, listedSubstitute, type Permitted } from './allow-list.js'

const ignoredNamesMax = 20
/** A site requests all its photos with a few combinations of parameters. */
const parsedQueries = new LRUCache<string, ParsedQuery>({ max: 1_000 })
const cachedLengthMax = 512

/** Like parseQuery(), but the result is shared between requests. */
export function parseRepeatedQuery({ parameters }: Target): ParsedQuery {
  const text = JSON.stringify(parameters.filter(([name]) => affectsVariant(name)))
  let parsed = parsedQueries.get(text)
  if (parsed === undefined) {
    // The parameters are slices of the whole target, which the cache must not keep in memory.
    parsed = parseQuery(JSON.parse(text) as Target['parameters'])
    if (text.length <= cachedLengthMax) parsedQueries.set(text, parsed)
  }
  return parsed
}

/** On a server without watermarks, `mark` is refused or ignored like the parameters of imgix that are not implemented. */
export function parseQueryFor({ marks }: ImageConfig, target: Target): ParsedQuery {
  if (marks.size > 0 || !target.query.get('mark')) return parseRepeatedQuery(target)
  const parsed = parseRepeatedQuery({
    ...target,
    parameters: target.parameters.filter(([name]) => name !== 'mark'),
  })
  return { ...parsed, unsupported: [...parsed.unsupported, 'mark'] }
}

/** `target` is as it was sent. Throws SIZE_REFUSED. */
export function allowedVariant(config: ImageConfig, target: string, variant: Variant): Permitted {
  const { sizes, widths, qualities, ratios, crops, unlisted } = config
  if (widths === undefined || [...sizes.values()].includes(variant)) return { variant }
  const list = { widths, qualities, ratios, crops }
  if (isListed(list, variant) || isSigned(config, target)) return { variant }
  return listedSubstitute(list, variant, { unlisted, refuse: () => refuseUnlisted(config, variant) })
}

function refuseUnlisted(
  { sizes, widths = [], qualities, ratios, crops }: ImageConfig,
  variant: Variant,
): never {
  if (variant.isFacts === true)
    throw new ClusterError(
      'SIZE_REFUSED',
      'Without a valid signature, fm=json needs an entry such as "dimensions: fm=json" under sizes in the image configuration',
    )
  throw new ClusterError(
    'SIZE_REFUSED',
    `Without a valid signature, you can request only named sizes (${listOf([...sizes.keys()])}), and widths (${listOf(widths)}) ` +
      `with qualities (${listOf(qualities)}), crops (${listOf([...crops, 'center'])}) and aspect ratios (${listOf([...ratios, 'that of the original'])})`,
  )
}

/** The variant that a query names or describes, whether it is allowed or not. Undefined for the original. Throws SIZE_INVALID. */
export function parseRequest(
  { sizes, strict, marks }: ImageConfig,
  { query }: Target,
  { variant, isUnspecific, unsupported }: ParsedQuery,
): Variant | undefined {
  if (strict === true && marks.size === 0 && unsupported.includes('mark'))
    throw new ClusterError(
      'SIZE_INVALID',
      'No mark is configured: add one under marks in the image configuration (--images-config), and restart the server',
    )
  if (strict === true && unsupported.length > 0)
    throw new ClusterError(
      'SIZE_INVALID',
      `Backpack does not implement ${listOf(unsupported.slice(0, ignoredNamesMax))}: change the URL, or set "strict: false" in the image configuration`,
    )
  const name = query.get('size')
  if (name === undefined) return variant
  const named = sizes.get(name)
  if (named !== undefined && isUnspecific) return named
  throw new ClusterError(
    'SIZE_INVALID',
    `size cannot be combined with other parameters, and must be one of: ${listOf([...sizes.keys()])}`,
  )
}

/** The header that names what a valid query asks for in vain, if there is any such thing. */
export function ignoredHeader(
  { query, parameters }: Target,
  { unsupported, inactive }: ParsedQuery,
  others: readonly string[] = [],
): Record<string, string> {
  // A named size replaces the others, and `auto=compress` never has an effect.
  const unused = query.has('size')
    ? Object.keys(readParameters(parameters).values).filter((name) => name !== 'auto')
    : inactive
  const harmless = parameters.filter(isHarmless).map(([name]) => name)
  const names = [...unsupported, ...unused, ...harmless, ...others].slice(0, ignoredNamesMax)
  return names.length === 0 ? {} : { 'x-backpack-ignored': names.join(', ') }
}

/**
 * Compatible with imgix, whose libraries build such URLs: the last parameter is `s`, the MD5 of the token and everything before the
 * parameter. A length extension attack needs zero bytes, which no target contains.
 */
export function isSigned({ token }: ImageConfig, target: string): boolean {
  const match = /&s=([0-9a-f]{32})$/.exec(target)
  if (token === undefined || match === null) return false
  return token
    .revealAll()
    .split('\n')
    .some((secret) => {
      const expected = createHash('md5')
        .update(secret)
        .update(target.slice(0, match.index), 'latin1')
        .digest()
      return timingSafeEqual(expected, Buffer.from(match[1] as string, 'hex'))
    })
}

function listOf(words: readonly (string | number)[]): string {
  return words.join(', ') || 'none'
}
