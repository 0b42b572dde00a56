// A real store that behaves like 1.0.0: it drops the headers and the expiry of photos, keeps all
// tombstones, accepts no batches and checks no fences.
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type ServerResponse,
} from 'node:http'
import { text } from 'node:stream/consumers'
import { listenOnFreePort } from './listen-on-free-port.js'
import { StoreNode } from './store-node.js'

const dropped =
  /^(?:cache-control|content-disposition|content-encoding|content-language|expires|x-amz-meta-.*|x-backpack-expire.*)$/

const aboutTombstones = /^\/-\/(?:tombstones|digest\?.*tombstonesFrom=)/

export interface EarlierStoreOptions {
  readonly says?: boolean
  /** The store itself. Default: a new one. */
  readonly node?: StoreNode
}

export class EarlierStore {
  readonly node: StoreNode
  readonly #says: boolean
  readonly #seen: string[] = []
  #port = 0
  #isUpgraded = false

  private constructor(node: StoreNode, says: boolean) {
    this.node = node
    this.#says = says
  }

  /** Runs on a free port until the test ends. With `says`, its statistics claim that it stores headers. */
  static async start({ says = false, node }: EarlierStoreOptions = {}): Promise<EarlierStore> {
    const store = new EarlierStore(node ?? (await StoreNode.start()), says)
    const server = createServer((incoming, response) => {
      store.#pass(incoming, response).catch(() => response.destroy())
    })
    store.#port = await listenOnFreePort(server)
    return store
  }

  /** Without a trailing slash. */
  get url(): string {
    return `http://127.0.0.1:${this.#port}`
  }

  /** The names of the photos that were sent here before the upgrade. */
  get sent(): readonly string[] {
    return this.#seen
  }

  /** From now on it behaves like the current release. */
  upgrade(): void {
    this.#isUpgraded = true
  }

  async #pass(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '' } = incoming
    if (method === 'PUT' && !this.#isUpgraded) this.#seen.push(url.slice(1))
    if (aboutTombstones.test(url) && !this.#isUpgraded) {
      response.writeHead(400).end('{"error":"This is not known here","code":"INVALID_OPTIONS"}')
      return
    }
    if (url.startsWith('/-/blobs') && !this.#isUpgraded) {
      incoming.resume()
      response.writeHead(400).end('{"error":"This name is reserved","code":"NAME_RESERVED"}')
      return
    }
    const reply = await this.#request(incoming)
    const headers = this.#isUpgraded ? reply.headers : without(reply.headers, /^x-backpack-details$/)
    if (url === '/-/stats' && !this.#isUpgraded) {
      const {
        keepsDetails: _,
        takesBatches: _takes,
        fences: _fences,
        tombstonesSafeBeforeMs: _safe,
        ...stats
      } = JSON.parse(await text(reply)) as Record<string, unknown>
      response.end(JSON.stringify(this.#says ? { ...stats, keepsDetails: true } : stats))
      return
    }
    response.writeHead(reply.statusCode ?? 0, headers)
    reply.pipe(response)
  }

  #request(incoming: IncomingMessage): Promise<IncomingMessage> {
    const { method, url: path } = incoming
    const headers = this.#isUpgraded ? incoming.headers : without(incoming.headers, dropped)
    return new Promise((resolve, reject) => {
      const forwarded = request(
        { host: '127.0.0.1', port: this.node.port, agent: false, method, path, headers },
        resolve,
      )
      forwarded.on('error', reject)
      incoming.pipe(forwarded)
    })
  }
}

function without(headers: IncomingHttpHeaders, names: RegExp): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.test(name)))
}
