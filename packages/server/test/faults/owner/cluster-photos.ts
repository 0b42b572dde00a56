// Sends the requests of the cluster's model test, and knows what each name may have. Any request may fail, but no answer may be wrong.
import type { s3Client } from '../../start/s3-client.js'

type Client = Pick<ReturnType<typeof s3Client>, 'request'>
/** Null stands for no object. */
type Body = string | null

/** What each name may have at one time. */
export type Bodies = ReadonlyMap<string, readonly Body[]>

export const names = ['ant', 'bee', 'cat', 'dog', 'eel', 'fox']
/** Longer than a failover. */
const timeoutMs = 15_000

export class ClusterPhotos {
  /** The owner has promoted an outdated machine, which may answer with anything that a name has ever had. */
  mayBeStale = false
  readonly answered = { reads: 0, writes: 0 }
  readonly #allowed = new Map<string, readonly Body[]>(names.map((name) => [name, [null]]))
  readonly #ever = new Map(this.#allowed)
  readonly #report: (violation: string) => void
  #versions = 0

  constructor(report: (violation: string) => void) {
    this.#report = report
  }

  get bodies(): Bodies {
    return new Map(this.#allowed)
  }

  /** Returns a description of the request and its result. */
  async write(client: Client, name: string, kind: 'upload' | 'create' | 'delete'): Promise<string> {
    const body = kind === 'delete' ? null : `<version ${++this.#versions}>`
    const headers = kind === 'create' ? { 'if-none-match': '*' } : {}
    const before = this.#visible(name)
    const { status } = await send(client, `/photos/${name}`, {
      method: body ? 'PUT' : 'DELETE',
      body,
      headers,
    })
    const isDone = status === 200 || status === 204
    if (isDone) this.answered.writes++
    if (kind === 'create' && (isDone ? !before.includes(null) : status === 412 && !before.some(Boolean)))
      this.#report(`If-None-Match gets ${status} for ${name}, which has ${show(before)}`)
    this.#ever.set(name, [...this.#ever.get(name)!, body])
    // A write that has failed may still take effect. A delete that does not see the object leaves no tombstone.
    if (status !== 412) this.#change(name, [body], isDone && !(this.mayBeStale && body === null))
    return `${kind} ${name} ${body ?? ''}: ${status}`
  }

  /** Reads and lists every name. Returns whether all requests were answered. */
  async check(client: Client, where: string): Promise<boolean> {
    const [listing, ...reads] = await Promise.all([
      send(client, '/photos'),
      ...names.map((name) => send(client, `/photos/${name}`)),
    ])
    const isAnswer = ({ status }: { status: number }) => status === 200 || status === 404
    for (const [at, name] of names.entries()) {
      const [read, allowed] = [reads[at]!, this.#visible(name)]
      const body = read.status === 404 ? null : read.text
      if (isAnswer(read) && !allowed.includes(body))
        this.#report(`${where} returns ${show([body])} for ${name}, which has ${show(allowed)}`)
      const isListed = listing.text.includes(`<Key>${name}<`)
      if (isAnswer(listing) && !allowed.some((each) => (each !== null) === isListed))
        this.#report(`${where} ${isListed ? 'lists' : 'omits'} ${name}, which has ${show(allowed)}`)
    }
    this.answered.reads += reads.filter(isAnswer).length
    return [listing, ...reads].every(isAnswer)
  }

  /** A rewind that has not succeeded may have changed some names. */
  rewind(earlier: Bodies, { isDone, deletesNewer }: { isDone: boolean; deletesNewer: boolean }): void {
    for (const [name, bodies] of earlier) {
      const now = this.#allowed.get(name)!
      const after = bodies.flatMap((body) => (body === null && !deletesNewer ? now : [body]))
      // A failed write that the rewind has not seen can still appear.
      this.#change(name, after, isDone && now.length === 1)
    }
  }

  /** The owner was told that changes are lost, and has accepted that. */
  acceptLoss(): void {
    for (const [name, bodies] of this.#ever) this.#change(name, bodies, false)
  }

  #visible(name: string): readonly Body[] {
    return (this.mayBeStale ? this.#ever : this.#allowed).get(name)!
  }

  #change(name: string, bodies: readonly Body[], isCertain: boolean): void {
    this.#allowed.set(name, [...new Set([...(isCertain ? [] : this.#allowed.get(name)!), ...bodies])])
  }
}

/** The status is 0 if there was no response. */
export async function send(
  client: Client,
  path: string,
  {
    method = 'GET',
    body,
    headers = {},
  }: { method?: string; body?: Body; headers?: Record<string, string> } = {},
): Promise<{ status: number; text: string }> {
  try {
    const response = await client.request(method, path, body ?? undefined, {
      headers,
      signal: AbortSignal.timeout(timeoutMs),
    })
    return { status: response.status, text: await response.text() }
  } catch {
    return { status: 0, text: '' }
  }
}

function show(bodies: readonly Body[]): string {
  return bodies.map((body) => body ?? 'no object').join(' or ')
}
