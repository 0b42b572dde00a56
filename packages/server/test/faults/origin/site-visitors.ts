// The clients of a site that is moving in. Each has names of its own, so the right response to every request is known.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { until } from '@backpack/test-cluster/until'
import { setTimeout } from 'node:timers/promises'
import sharp from 'sharp'

const clients = 4
const pauseMs = 20
/** A request may join a fetch that began during the outage, and fail with it. */
const sharedFetchMs = 2_000
const heights = [16, 32, 48]
const width = 64

export const nameOf = (at: number): string => `${at % 97}/photo-${at}.jpg`

/** Revision 0 is the origin's. All photos have different bytes. */
export async function makePhotos() {
  const images = await Promise.all(
    heights.map((height) =>
      sharp({ create: { width, height, channels: 3, background: 'teal' } })
        .jpeg()
        .toBuffer(),
    ),
  )
  return (at: number, revision: number) => {
    const kind = (at + revision) % heights.length
    return { bytes: Buffer.concat([images[kind]!, Buffer.from(`${at} ${revision}`)]), height: heights[kind]! }
  }
}

interface VisitorOptions {
  readonly url: string
  readonly count: number
  readonly random: SeededRandom
  readonly photoOf: Awaited<ReturnType<typeof makePhotos>>
}

type Fault = 'server' | 'origin'

export class SiteVisitors {
  readonly tally = { read: 0, thumbnail: 0, overwrite: 0, delete: 0, excused: 0 }
  readonly problems: string[] = []
  /** The revisions of the names that the bucket has certainly stored or deleted. */
  readonly known = new Map<number, number | 'deleted'>()
  readonly #options: VisitorOptions
  readonly #endedAtMs: Record<Fault, number> = { server: 0, origin: 0 }
  readonly #running: Promise<unknown>
  #requests = 0
  #revision = 0
  #isStopped = false

  constructor(options: VisitorOptions) {
    this.#options = options
    this.#running = Promise.all(Array.from({ length: clients }, (_, client) => this.#visit(client)))
  }

  /** Requests that overlap the call may fail. */
  async during(fault: Fault, action: () => Promise<void>): Promise<void> {
    this.#endedAtMs[fault] = Infinity
    await action()
    this.#endedAtMs[fault] = performance.now() + (fault === 'origin' ? sharedFetchMs : 0)
  }

  /** Resolves after this many further requests. */
  made(requests: number): Promise<void> {
    const wanted = this.#requests + requests
    return until(() => this.#requests >= wanted, `${requests} requests are made`)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  /** Compares the original, and what was measured of it, with the reference. */
  async read(at: number): Promise<void> {
    const response = await this.#get(at, '')
    if (response === undefined) return
    const { photo, body, headers } = response
    if (!body.equals(photo.bytes)) this.problems.push(`${nameOf(at)} has other bytes`)
    const [size, placeholder] = [
      ['width', 'height'].map((side) => headers.get(`x-amz-meta-image-${side}`)).join('x'),
      headers.get('x-amz-meta-image-thumbhash'),
    ]
    if (size !== `${width}x${photo.height}` || placeholder === null)
      this.problems.push(`${nameOf(at)} has the size ${size} and the placeholder ${placeholder}`)
  }

  async #visit(client: number): Promise<void> {
    const { random, count } = this.#options
    const visited: number[] = []
    while (!this.#isStopped) {
      if (visited.length === 0 || random.chance(0.3))
        visited.push(random.between(0, count / clients - 1) * clients + client)
      const at = random.chance(0.3) ? visited.at(-1)! : random.pick(visited)
      const kind = random.pick(['read', 'read', 'read', 'thumbnail', 'overwrite', 'delete'] as const)
      if (kind === 'read') await this.read(at)
      else if (kind === 'thumbnail') await this.#resize(at)
      else await this.#write(at, kind === 'delete' ? 'deleted' : ++this.#revision)
      this.tally[kind]++
      this.#requests++
      await setTimeout(pauseMs)
    }
  }

  async #resize(at: number): Promise<void> {
    const response = await this.#get(at, `?w=${width / 2}`)
    if (response === undefined) return
    const { height } = await sharp(response.body).metadata()
    if (height !== response.photo.height / 2) this.problems.push(`${nameOf(at)} has a wrong thumbnail`)
  }

  /** Repeats a write that a kill has interrupted, so that its outcome is certain. */
  async #write(at: number, revision: number | 'deleted'): Promise<void> {
    const init =
      revision === 'deleted'
        ? { method: 'DELETE' }
        : { method: 'PUT', body: this.#options.photoOf(at, revision).bytes }
    let response = await this.#send(nameOf(at), init, ['server'])
    while (response === undefined && !this.#isStopped) {
      await setTimeout(pauseMs)
      response = await this.#send(nameOf(at), init, ['server'])
    }
    if (response !== undefined && response.status >= 300)
      this.problems.push(`${init.method} ${nameOf(at)}: ${response.status}`)
    this.known.set(at, revision)
  }

  /** Undefined unless there is a photo to compare. Only a name that may need a fetch may fail with the origin. */
  async #get(at: number, query: string) {
    const revision = this.known.get(at) ?? 0
    const excuses: Fault[] = this.known.has(at) ? ['server'] : ['server', 'origin']
    const response = await this.#send(nameOf(at) + query, {}, excuses)
    if (response === undefined) return undefined
    if (response.status !== (revision === 'deleted' ? 404 : 200))
      this.problems.push(`GET ${nameOf(at)}${query}, whose revision is ${revision}: ${response.status}`)
    if (revision === 'deleted' || response.status !== 200) return undefined
    this.known.set(at, revision)
    return { ...response, photo: this.#options.photoOf(at, revision) }
  }

  /** Undefined if it has failed during one of the faults. The status is 599 if no response has arrived. */
  async #send(path: string, init: RequestInit, excuses: readonly Fault[]) {
    const startedAtMs = performance.now()
    const overlaps = (fault: Fault) => excuses.includes(fault) && this.#endedAtMs[fault] >= startedAtMs
    const response = await fetch(`${this.#options.url}/photos/${path}`, init)
      .then(async (got) => ({
        status: got.status,
        headers: got.headers,
        body: Buffer.from(await got.arrayBuffer()),
      }))
      .catch(() => ({ status: 599, headers: new Headers(), body: Buffer.alloc(0) }))
    const isExcused =
      (response.status === 503 && overlaps('origin')) ||
      ([503, 599].includes(response.status) && overlaps('server'))
    if (!isExcused) return response
    this.tally.excused++
    return undefined
  }
}
