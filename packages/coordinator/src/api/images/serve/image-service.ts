// Serves the images of one listener, within a memory limit for slow clients, and counts the responses.
import { ResponseCounts, FairShares } from '@backpack/http-server'
import type { Capture, Header, Picture, Worker } from '@backpack/images'
import { ClusterError, codeOf } from '@backpack/protocol'
import { lazily } from '@backpack/system'
import type { ServerResponse } from 'node:http'
import { countedStatus } from '../../common/count-traffic.js'
import { serveHttp } from '../../common/serve-http.js'
import type { ApiRequest, ApiResponse } from '../../common/messages.js'
import type { Target } from '../../common/target.js'
import { withMark } from '../marks.js'
import type { ImageContext } from '../open-images.js'
import { parseVariantText } from '../parse-variant.js'
import { readOriginal } from '../read-original.js'
import { handleImageRequest, imageErrorResponse } from './handle-image-request.js'
import type { ImageRequest } from './check-reader.js'
import type { ImageMetrics } from './image-metrics.js'
import type { Core, ImageLimits, Original } from '../../../core/index.js'

type ImageInput = Pick<Original, 'photo' | 'open'>

/** A landscape with light and dark parts. */
const samplePicture =
  '<svg xmlns="http://www.w3.org/2000/svg" width="600" height="400"><path d="M0 0h600v400H0" fill="#a9cbe8"/>' +
  '<path d="M0 280l170-160 150 130 110-80 170 120v110H0" fill="#66798c"/><path d="M0 330q300-80 600-10v80H0" fill="#35573c"/></svg>'

export class ImageService {
  readonly responses = new ResponseCounts()
  readonly #images: ImageContext
  readonly #core: Core
  readonly #memory: FairShares
  readonly #openMetrics = lazily(
    async (withProcess: boolean) => new (await import('./image-metrics.js')).ImageMetrics(withProcess),
  )

  constructor(core: Core, images: ImageContext) {
    this.#images = images
    this.#core = core
    this.#memory = new FairShares({
      max: core.limits.imageResponseBytesMax,
      spareRatio: core.limits.spareRatio,
    })
  }

  get variantCounts(): ImageContext['maker']['counts'] {
    return this.#images.maker.counts
  }

  /** The widths that the configuration allows. Undefined: any. */
  get widths(): readonly number[] | undefined {
    return this.#images.config.widths
  }

  get presets(): readonly string[] {
    return this.#images.config.presetTexts
  }

  /** See WaitingRequests.release(). */
  releaseWaiting(): void {
    this.#images.waiting.release()
  }

  /** Upright. Undefined if it is too large, not an image, or gone. Throws like VariantMaker.get(). */
  describe(input: ImageInput, request: ApiRequest): Promise<(Header & Capture) | undefined> {
    return this.#process(input, request, (worker, job) => worker.run({ ...job, output: 'capture' }))
  }

  /** A WebP that is neither stored nor cached. Otherwise like describe(). */
  preview(input: ImageInput, width: number, request: ApiRequest): Promise<Picture | undefined> {
    const sides = { width, height: width }
    const output = { ...sides, fit: 'max', quality: undefined, format: 'webp', negotiates: true } as const
    return this.#process(input, request, (worker, job) => worker.run({ ...job, output }))
  }

  /** A sample picture with this watermark. Undefined if there is no such mark. */
  async previewMark(name: string, { client, hasEnded }: ApiRequest): Promise<Picture | undefined> {
    const { config, pool } = this.#images
    if (!config.marks.has(name)) return undefined
    const output = withMark(config.marks, parseVariantText('w=600&fm=webp'), name)
    const job = { original: Buffer.from(samplePicture), output, limits: config.limits }
    return pool.run({ kind: 'read', waiters: [{ client, isGone: hasEnded }] }, (worker) => worker.run(job))
  }

  async #process<Result>(
    input: ImageInput,
    { client, hasEnded }: ApiRequest,
    run: (worker: Worker, job: { original: Buffer; limits: ImageLimits }) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { config, pool } = this.#images
    const { limits } = config
    const { sizeBytes, name } = input.photo
    if (sizeBytes === 0 || sizeBytes > limits.originalBytesMax) return undefined
    const priority = {
      kind: 'read' as const,
      waiters: [{ client, isGone: hasEnded }],
      photoId: name,
      originalBytes: sizeBytes,
    }
    try {
      return await pool.run(priority, async (worker) => {
        const body = await input.open()
        return body && run(worker, { original: await readOriginal(worker, body, sizeBytes), limits })
      })
    } catch (error) {
      if (codeOf(error) === 'IMAGE_UNSUPPORTED' || codeOf(error) === 'IMAGE_TOO_LARGE') return undefined
      throw error
    }
  }

  /** Like respond(), through node:http. */
  serve(response: ServerResponse, s3Target?: Target): Promise<void> {
    return serveHttp(this.#core, response, (sent) => this.respond(sent, s3Target, response.req))
  }

  /** `s3Target` is given if the address must mean what it means in S3. Never rejects. */
  async respond(sent: ApiRequest, s3Target?: Target, raw?: ImageRequest['raw']): Promise<ApiResponse> {
    const { method, target, headers, client, body, hasEnded } = sent
    const request = { method, target, headers, client, body, hasEnded, raw, s3Target }
    const response = await this.#withinMemory(
      request,
      await handleImageRequest(this.#core, this.#images, request),
    )
    this.responses.add(method, countedStatus(sent, response))
    if (method === 'GET' && response.status < 300) this.#core.served.filesRead++
    return response
  }

  /** In the text format of Prometheus. The first call decides whether the metrics of the process are included. */
  async renderMetrics({ withProcess }: { withProcess: boolean }): ReturnType<ImageMetrics['render']> {
    return (await this.#openMetrics(withProcess)).render(this.#images, this.responses)
  }

  /** A variant that does not fit is dropped, and read again in the client's turn. */
  #withinMemory(request: ImageRequest, result: ApiResponse): ApiResponse | Promise<ApiResponse> {
    const bytes = Buffer.isBuffer(result.body) ? result.body.length : 0
    if (bytes <= this.#core.limits.answerBufferBytesMax) return result
    const { waitMs, shortWaitMs } = this.#images.config.limits
    const turn = this.#memory.takeInTurn(request.client, {
      amount: bytes,
      waitMs: Math.min(waitMs, shortWaitMs),
    })
    if (turn !== true) return this.#respondInTurn(request, turn, bytes, result.subject)
    return { ...result, onSent: () => this.#memory.give(request.client, bytes) }
  }

  async #respondInTurn(
    request: ImageRequest,
    turn: Promise<boolean>,
    bytes: number,
    subject: ApiResponse['subject'],
  ): Promise<ApiResponse> {
    if (!(await turn)) {
      const busy = new ClusterError(
        'COORDINATOR_BUSY',
        'Too many images are waiting to be sent to clients: try again',
      )
      return { ...imageErrorResponse(busy, request), subject }
    }
    const result = await handleImageRequest(this.#core, this.#images, request)
    return { ...result, subject, onSent: () => this.#memory.give(request.client, bytes) }
  }
}
