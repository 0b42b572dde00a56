// The parent serves the console, the metrics and the status, because they describe the whole server and the console keeps state between
// requests. A worker passes such a request on. Each side reads the other's body one chunk at a time.
import type { Requester } from '@backpack/http-server'
import { Readable } from 'node:stream'
import type { ServerPages, StatusPath } from '../api/combined/server-pages.js'
import type { ApiRequest, ApiResponse } from '../api/common/messages.js'
import type { Channel } from './channel.js'

type SentRequest = Pick<ApiRequest, 'method' | 'target' | 'headers' | 'client' | 'isTls'>
type SentResponse = Pick<ApiResponse, 'status' | 'headers' | 'subject'> & {
  readonly body: Buffer | 'stream' | undefined
}

export interface PagesParentApi {
  renderStatus(path: StatusPath): ReturnType<ServerPages['renderStatus']>
  alarmCodes(): Promise<readonly string[]>
  isSteppingBack(): Promise<boolean>
  respondForConsole(id: number, request: SentRequest): Promise<SentResponse>
  /** Undefined at the end. */
  readResponse(id: number): Promise<Buffer | undefined>
  endResponse(id: number): void
}

export interface PagesWorkerApi {
  /** Undefined at the end. */
  readRequest(id: number): Promise<Buffer | undefined>
  hasLeft(id: number): Promise<boolean>
}

/** The parent's side, for one worker. `close` is for when that has ended. */
export function servePages(
  pages: () => ServerPages,
  worker: () => Channel<PagesWorkerApi>,
): { readonly api: PagesParentApi; readonly close: () => void } {
  const streams = new Map<number, { readonly stream: Readable; readonly chunks: AsyncIterator<Buffer> }>()
  let isClosed = false
  const api: PagesParentApi = {
    renderStatus: (path) => pages().renderStatus(path),
    alarmCodes: () => pages().alarmCodes(),
    isSteppingBack: () => pages().isSteppingBack(),
    async respondForConsole(id, sent) {
      const hasLeft = () =>
        worker()
          .call('hasLeft', id)
          .catch(() => true)
      const { status, headers, subject, body } = await pages().respondForConsole({
        ...sent,
        body: { hold: () => undefined, parts: () => chunksOf(() => worker().call('readRequest', id)) },
        requester: { hasLeft } as unknown as Requester,
      })
      if (!(body instanceof Readable)) return { status, headers, subject, body }
      // readResponse() reports the error.
      body.on('error', () => undefined)
      if (isClosed) body.destroy()
      else streams.set(id, { stream: body, chunks: body[Symbol.asyncIterator]() })
      return { status, headers, subject, body: 'stream' }
    },
    async readResponse(id) {
      const chunks = streams.get(id)?.chunks
      if (chunks === undefined) throw new Error('The response has ended')
      return (await chunks.next()).value as Buffer | undefined
    },
    endResponse(id) {
      streams.get(id)?.stream.destroy()
      streams.delete(id)
    },
  }
  const close = () => {
    isClosed = true
    for (const id of streams.keys()) api.endResponse(id)
  }
  return { api, close }
}

/** The worker's side. */
export class ParentPages implements ServerPages {
  readonly #parent: Channel<PagesParentApi>
  readonly #requests = new Map<number, { readonly request: ApiRequest; chunks?: AsyncIterator<Buffer> }>()
  #lastId = 0

  constructor(parent: Channel<PagesParentApi>) {
    this.#parent = parent
  }

  renderStatus(path: StatusPath): ReturnType<ServerPages['renderStatus']> {
    return this.#parent.call('renderStatus', path)
  }

  alarmCodes(): Promise<readonly string[]> {
    return this.#parent.call('alarmCodes')
  }

  isSteppingBack(): Promise<boolean> {
    return this.#parent.call('isSteppingBack')
  }

  async respondForConsole(request: ApiRequest): Promise<ApiResponse> {
    const id = ++this.#lastId
    const { method, target, headers, client, isTls = false } = request
    this.#requests.set(id, { request })
    try {
      const { body, ...head } = await this.#parent.call('respondForConsole', id, {
        method,
        target,
        headers,
        client,
        isTls,
      })
      if (body !== 'stream') return { ...head, body }
      const stream = Readable.from(
        chunksOf(() => this.#parent.call('readResponse', id)),
        { objectMode: false },
      )
      return { ...head, body: stream.once('close', () => this.#parent.notify('endResponse', id)) }
    } catch {
      return { status: 503, headers: { 'Content-Length': '0', 'Retry-After': '1' } }
    } finally {
      this.#requests.delete(id)
    }
  }

  async readRequest(id: number): Promise<Buffer | undefined> {
    const open = this.#requests.get(id)
    if (open === undefined) throw new Error('The request has ended')
    open.chunks ??= open.request.body.parts()[Symbol.asyncIterator]()
    return (await open.chunks.next()).value as Buffer | undefined
  }

  async hasLeft(id: number): Promise<boolean> {
    const request = this.#requests.get(id)?.request
    return request === undefined || (await request.requester?.hasLeft()) === true
  }
}

async function* chunksOf(read: () => Promise<Buffer | undefined>): AsyncGenerator<Buffer> {
  for (let chunk = await read(); chunk !== undefined; chunk = await read()) yield chunk
}
