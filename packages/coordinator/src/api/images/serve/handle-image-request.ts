// Handles an image request: check access → parse the variant → find the original → find or generate the variant → respond.
import { type Format, modernSideMax, type Variant, withinSide } from '@backpack/images'
import {
  ClusterError,
  codeOf,
  detailOf,
  missingCacheControl,
  errorResponseOf,
  uncached,
} from '@backpack/protocol'
import { logFailure } from '@backpack/system'
import assert from 'node:assert'
import { checkedAgain, ifAuthorized } from '../../auth/authorize-again.js'
import { addCorsHeaders, preflightResponse } from '../../auth/cors.js'
import type { ResponseHeaders, ApiResponse, ApiRequest } from '../../common/messages.js'
import { ApiError, apiStatuses } from '../../common/api-error.js'
import { isDropped } from '../../common/count-traffic.js'
import { normalTarget } from '../../common/normal-target.js'
import { checkProtection } from '../../common/protection.js'
import { parseTarget, pathOf, subdomainOf, type Target } from '../../common/target.js'
import { withMark } from '../marks.js'
import type { ImageContext } from '../open-images.js'
import type { Permitted } from './allow-list.js'
import { keyOf } from '../variant-key.js'
import type { Demand, VariantMaker, VariantPicture } from '../variant-maker.js'
import { checkReader, type ImageRequest, readerOf, type Reading, shardAddressOf } from './check-reader.js'
import {
  type ImageResponse,
  type ResponseContext,
  originalResponse,
  variantResponse,
} from './image-responses.js'
import type { Core, Original } from '../../../core/index.js'
import { requestedHeaders } from './requested-headers.js'
import { checkPoster, isAnonymousChoice, permittedVariant, withoutDecoderMessage } from './public-variants.js'
import { ignoredHeader, parseQueryFor, parseRequest } from './requested-variant.js'
import { svgFallbackHeaders } from './svg-fallback.js'

/** The original may be replaced while its variant is being generated. */
const triesMax = 3

const operations: Readonly<Record<string, string>> = { GET: 'GetObject', HEAD: 'HeadObject' }

const codesOfStatus: Readonly<Record<number, string>> = {
  403: 'ACCESS_DENIED',
  405: 'METHOD_NOT_ALLOWED',
  412: 'PRECONDITION_FAILED',
}

/** Never rejects. The caller reads a stream in the response to its end, or destroys it. */
export async function handleImageRequest(
  core: Core,
  images: ImageContext,
  sent: ImageRequest,
): Promise<ApiResponse> {
  const { method } = sent
  let request = sent
  let target: Target | undefined
  const rulesOf = () => core.snapshot().buckets.get(target?.bucket ?? '')?.cors ?? []
  let response: ImageResponse
  try {
    const hostBucket = subdomainOf(core.s3Domains, sent.headers.get('host')) || undefined
    target = normalTarget(core.snapshot(), sent.s3Target ?? parseTarget(sent.target, hostBucket))
    if (hostBucket !== undefined) request = { ...sent, s3Target: target }
    if (method === 'OPTIONS') response = preflightResponse(rulesOf(), request.headers)
    else if (method === 'GET' || method === 'HEAD') response = await read(core, images, { request, target })
    else throw new ApiError('MethodNotAllowed', 'The image server is read-only: upload to a coordinator')
  } catch (error) {
    response = imageErrorResponse(error, request)
    if (response.isDropped !== true) {
      core.served.outcomes.noteError('image requests', error, sent.client)
      core.served.imageProblems.noteError(error)
      // The query is left out: it may have a signature.
      if (response.status >= 500)
        logFailure(core.log, error, { method, target: target?.rawPath }, 'request failed')
    }
  }
  const { status, headers, body, sizeBytes } = response
  core.served.outcomes.noteStatus('image requests', status)
  core.requestLog?.write({
    api: 'images',
    operation: operations[method] ?? method,
    ...(target === undefined
      ? { key: null, path: pathOf(sent.target) }
      : {
          ...readerOf(core, request, target),
          ...(shardAddressOf(core, request, target) ?? { bucket: target.bucket, name: target.key }),
        }),
    address: sent.client,
    status: response.isDropped === true ? null : status,
  })
  headers['x-content-type-options'] = 'nosniff'
  addCorsHeaders(headers, rulesOf(), request)
  if (status !== 304)
    headers['Content-Length'] = String(sizeBytes ?? (Buffer.isBuffer(body) ? body.length : 0))
  const subject = { bucket: target?.bucket ?? '', variant: response.variant }
  return {
    status,
    headers,
    body: method === 'HEAD' ? undefined : body,
    subject,
    isDropped: response.isDropped,
  }
}

async function read(
  core: Core,
  images: ImageContext,
  { request, target }: { request: ImageRequest; target: Target },
): Promise<ImageResponse> {
  const snapshot = core.snapshot()
  const claimed = checkReader(core, images.config, request, target)
  checkProtection(core, request, target)
  try {
    return await readAs(core, images, { request, target, claimed })
  } catch (error) {
    if (core.snapshot() === snapshot) throw error
    const present = checkReader(core, images.config, request, target)
    if (present.isPublicOnly === claimed.isPublicOnly) throw error
    // ACLs have replaced the public grant during the read.
    return await readAs(core, images, { request, target, claimed: present })
  }
}

async function readAs(
  core: Core,
  images: ImageContext,
  { request, target, claimed }: { request: ImageRequest; target: Target; claimed: Reading },
): Promise<ImageResponse> {
  const markOfBucket = () => core.snapshot().buckets.get(target.bucket)?.requiredMark
  const bucketMark = markOfBucket()
  const authorize = checkedAgain(core, () => {
    const present = checkReader(core, images.config, request, target)
    if (
      present.right !== claimed.right ||
      present.isPublicOnly !== claimed.isPublicOnly ||
      present.publicVariants?.posters !== claimed.publicVariants?.posters ||
      markOfBucket() !== bucketMark
    )
      throw new ClusterError(
        'COORDINATOR_BUSY',
        'The access to the photo has changed during the read: try again',
      )
  })
  const reading = claimed.confirm === undefined ? claimed : await claimed.confirm()
  const parsed = parseQueryFor(images.config, target)
  const requested = parseRequest(images.config, target, parsed)
  const permitted = permittedVariant(images.config, reading, { sent: request.target, variant: requested })
  const requiredMark = reading.right === 'public variants' ? bucketMark : undefined
  const choiceOf = (variant: Variant) =>
    negotiate(withMark(images.config.marks, variant, requiredMark), request.headers.get('accept'))
  const choice = permitted && choiceOf(permitted.variant)
  const firstKey = choice && keyOf(choice.best ?? choice.usual)
  const asked = requestedHeaders(target, {
    // As in S3, any signature will do for a bucket that has no keys.
    isSigned: () =>
      reading.right === 'signed variant' ||
      reading.isSignedByKey() ||
      (reading.isPersonal && core.snapshot().buckets.get(target.bucket)?.access === 'open'),
  })
  for (let tries = 0; tries < triesMax; tries++) {
    const original = await core.variants.findOriginal(reading, firstKey)
    // This spares the work. The bytes decide when the response is made.
    if (original.photo.contentType.startsWith('video/')) checkPoster(reading)
    const responseContext = {
      request,
      original,
      reading,
      version: target.query.get('v'),
      requested: asked?.headers,
      downloadName: asked?.downloadName,
      hasWatermark: choice?.usual.mark !== undefined,
      maxAgeSeconds: core.snapshot().buckets.get(target.bucket)?.maxAgeSeconds,
    }
    const isStillThere = async () =>
      (await core.variants.findOriginal(reading)).photo.etag === original.photo.etag
    const noteIfSlow = (error: unknown): never => {
      if (detailOf(error, 'isTooSlow') === true)
        core.served.imageProblems.noteSlow({ shard: original.shard.id, name: original.photo.name })
      throw error
    }
    const stored = images.maker.prefetched(original)
    const other = permitted?.forRatio && (await otherVariant(images.maker, permitted, responseContext))
    let response: ImageResponse | undefined
    if (other !== undefined) {
      const withoutPrefetched = { ...responseContext, original: { ...original, prefetched: undefined } }
      response = await serve(images, withoutPrefetched, { choice: choiceOf(other), isStillThere }).catch(
        noteIfSlow,
      )
    } else if (choice !== undefined && stored !== undefined && !isTooLongForWebp(choice.usual, stored))
      response = variantResponse(responseContext, stored, {
        negotiates: choice.usual.negotiates,
        isInterim: false,
      })
    else response = await serve(images, responseContext, choice && { choice, isStillThere }).catch(noteIfSlow)
    if (response === undefined) continue
    Object.assign(response.headers, ignoredHeader(target, parsed, asked?.ignored))
    return ifAuthorized(response, authorize)
  }
  throw new ClusterError(
    'COORDINATOR_BUSY',
    'The photo was overwritten repeatedly during the read: try again',
  )
}

/** The variant that suits the proportions of the original. Undefined if that is the one that was looked up. Throws SIZE_REFUSED. */
async function otherVariant(
  maker: VariantMaker,
  { variant, forRatio }: Permitted,
  { original, request }: ResponseContext,
): Promise<Variant | undefined> {
  const ratio = await maker.ratioOf(original, { client: request.client, isGone: request.hasEnded })
  const suitable = ratio === undefined ? undefined : forRatio?.(ratio)
  return suitable === variant ? undefined : suitable
}

interface FormatChoice {
  readonly requested: Variant
  /** Is generated if `best` is not stored. */
  readonly usual: Variant
  readonly best: Variant | undefined
}

function negotiate(requested: Variant, accept: string | undefined): FormatChoice {
  if (!requested.negotiates || !accepts(accept, 'webp'))
    return { requested, usual: requested, best: undefined }
  // AVIF takes several times as long to encode, so no request waits for it. For an animation, the best format is WebP.
  const best = accepts(accept, 'avif') ? ({ ...requested, format: 'avif' } as const) : undefined
  return { requested, usual: { ...requested, format: 'webp' }, best }
}

/** Whether an Accept header names this format. Browsers that cannot display it send `image/*`, too. */
function accepts(accept: string | undefined, format: Format): boolean {
  return (accept ?? '').split(',').some((entry) => {
    const [type, ...parameters] = entry.split(';').map((part) => part.trim().toLowerCase())
    return type === `image/${format}` && !parameters.some((part) => /^q=0(?:\.0*)?$/.test(part))
  })
}

interface VariantRequest {
  readonly choice: FormatChoice
  readonly isStillThere: () => Promise<boolean>
}

/** The one place that chooses between a variant and the original. Undefined if the original was replaced meanwhile. */
async function serve(
  images: ImageContext,
  responseContext: ResponseContext,
  wanted: VariantRequest | undefined,
): Promise<ImageResponse | undefined> {
  const { request, reading } = responseContext
  if (wanted === undefined) {
    assert(reading.right === 'object')
    return originalResponse(responseContext)
  }
  try {
    return await serveVariant(images, responseContext, wanted)
  } catch (error) {
    const svgHeaders = svgFallbackHeaders(error, wanted.choice.requested, request.headers.get('accept'))
    const fallsBack =
      reading.right === 'object' &&
      wanted.choice.requested.isFacts !== true &&
      codeOf(error) === 'IMAGE_UNSUPPORTED' &&
      (svgHeaders !== undefined || images.config.unresizable === 'original')
    if (fallsBack) return originalResponse(responseContext, svgHeaders)
    throw reading.right === 'object' ? error : withoutDecoderMessage(error)
  }
}

/** Responds only with what a worker has generated. Undefined if the original was replaced meanwhile. */
async function serveVariant(
  { maker, config }: ImageContext,
  responseContext: ResponseContext,
  { choice: { requested, usual, best }, isStillThere }: VariantRequest,
): Promise<ImageResponse | undefined> {
  const {
    original,
    reading,
    request: { client, hasEnded },
  } = responseContext
  const { negotiates } = usual
  const stored = best && (await findAvif(maker, original, best))
  if (stored !== undefined) return variantResponse(responseContext, stored, { negotiates, isInterim: false })
  const demand = {
    client,
    isGone: hasEnded,
    isAnonymous: () => isAnonymousChoice(config, reading, requested),
  }
  const picture = await getWithinFormat(maker, original, usual, demand)
  if (picture === undefined || (picture.isNew && !(await isStillThere()))) return undefined
  return variantResponse(responseContext, picture, {
    negotiates,
    isInterim: best !== undefined && maker.makeLater(original, best, client),
  })
}

/** The stored result of `fm=avif` is as good, unless it was reduced to the longest side of that format. */
async function findAvif(
  maker: VariantMaker,
  original: Original,
  best: Variant,
): Promise<VariantPicture | undefined> {
  const found =
    (await maker.find(original, best)) ?? (await maker.find(original, { ...best, negotiates: false }))
  const at = found?.contentType === 'image/avif' ? found.data.indexOf('ispe') : -1
  return at >= 0 && [8, 12].some((offset) => found?.data.readUInt32BE(at + offset) === modernSideMax)
    ? undefined
    : found
}

/** Like VariantMaker.get(), but a picture that is too long for the requested WebP is reduced. */
async function getWithinFormat(
  maker: VariantMaker,
  original: Original,
  variant: Variant,
  demand: Demand,
): Promise<VariantPicture | undefined> {
  try {
    const picture = maker.prefetched(original) ?? (await maker.get(original, variant, demand))
    if (picture === undefined || !isTooLongForWebp(variant, picture)) return picture
  } catch (error) {
    if (detailOf(error, 'isTooLongForWebp') !== true) throw error
  }
  return maker.get(original, withinSide(variant, modernSideMax), demand)
}

/** Under the key of WebP, such a picture is stored in another format, which suits only the clients that did not ask for WebP. */
function isTooLongForWebp({ format, negotiates }: Variant, { contentType }: VariantPicture): boolean {
  return format === 'webp' && !negotiates && contentType !== 'image/webp'
}

export function imageErrorResponse(thrown: unknown, request: ApiRequest): ApiResponse {
  const described = errorResponseOf(thrown)
  let { status, code, error } = described
  if (thrown instanceof ApiError) {
    status = apiStatuses[thrown.apiCode]
    code = codesOfStatus[status] ?? 'REQUEST_INVALID'
    error = thrown.message
  }
  if (detailOf(thrown, 'deleted') === true) status = 410
  const isSigned = request.headers.has('authorization') || /signature=/i.test(request.target)
  const isCacheable = !isSigned && (status === 404 || status === 410)
  const headers: ResponseHeaders = {
    ...described.headers,
    'Cache-Control': isCacheable ? missingCacheControl : uncached,
    'content-type': 'application/json; charset=utf-8',
  }
  if (status === 405) headers['allow'] = 'GET, HEAD, OPTIONS'
  if (status === 416) headers['content-range'] = `bytes */${Number(detailOf(thrown, 'sizeBytes'))}`
  const body = Buffer.from(JSON.stringify({ error, code }))
  headers['Content-Length'] = String(body.length)
  return { status, headers, body, isDropped: isDropped(request, thrown) }
}
