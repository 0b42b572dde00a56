// The application that receives the events of the bucket, and the changes that it must still hear of.
import { hash } from 'node:crypto'
import { EventReceiver } from '../../admin/event-receiver.js'
import type { Site } from './site.js'

interface Change {
  readonly key: string
  /** Undefined for a removal. */
  readonly eTag: string | undefined
  /** How many messages had arrived before it. */
  readonly after: number
  /** Set when its server is lost: how many messages had arrived by then. A later notice replaces the event. */
  lostAfter?: number
}

export class Application {
  hasTarget = false
  isAway = false
  readonly #site: Site
  #receiver: EventReceiver | undefined
  #changes: Change[] = []

  constructor(site: Site) {
    this.#site = site
  }

  /** How many requests it has received, including those that it has refused. */
  get attempts(): number {
    return this.#receiver?.attempts ?? 0
  }

  get #messages() {
    return this.#receiver?.messages ?? []
  }

  async subscribe(...options: string[]): Promise<void> {
    const receiver = (this.#receiver ??= await EventReceiver.start())
    receiver.statusOf = () => (this.isAway ? 503 : 204)
    const { code, stdout } = await this.#site.admin('bucket', 'notify', 'photos', receiver.url, ...options)
    if (code !== 0) return
    receiver.secret = /whsec_\S+/.exec(stdout)![0]
    this.hasTarget = true
  }

  setAway(isAway: boolean): void {
    if (isAway !== this.isAway) this.#site.note(`# The receiver ${isAway ? 'fails' : 'works again'}`)
    this.isAway = isAway
  }

  /** Call it before a change, and its result when the change is acknowledged. A removal has no body. */
  prepare(key: string, body?: string, isMultipart = false): () => void {
    const md5 = body === undefined ? undefined : hash('md5', body, 'buffer')
    const eTag = md5 && (isMultipart ? `${hash('md5', md5)}-1` : md5.toString('hex'))
    const change = { key, eTag, after: this.#messages.length }
    return () => void (this.hasTarget && this.#changes.push(change))
  }

  /** After a restore or a takeover. Its configuration may be from before the target, or have an earlier secret. */
  async followMove(): Promise<void> {
    if (this.#receiver === undefined) return
    for (const change of this.#changes) change.lostAfter ??= this.#messages.length
    const { stdout } = await this.#site.admin('bucket', 'show', 'photos', '--json')
    this.hasTarget = stdout.includes(new URL(this.#receiver.url).origin)
    if (this.hasTarget) await this.subscribe()
    else this.#changes = []
  }

  /** The message of a violation. */
  findUnreported(): string | undefined {
    const messages = this.#messages
    const used = new Set<string>()
    const lastNoticeAt = messages.findLastIndex((message) => 'Since' in message)
    const unreported = this.#changes.find(({ key, eTag, after, lostAfter = Infinity }) => {
      if (lastNoticeAt >= lostAfter) return false
      const object = messages
        .slice(after)
        .flatMap(({ Records }) => Records.map(({ s3 }) => s3.object))
        .find((each) => each.key === key && each.eTag === eTag && !used.has(key + each.sequencer))
      if (object !== undefined) used.add(key + object.sequencer)
      return object === undefined
    })
    return (
      unreported &&
      `Events: the ${unreported.eTag === undefined ? 'deletion' : 'upload'} of ${unreported.key} has neither an event nor a notice`
    )
  }
}
