// S3 requests on a few keys, recorded as a history. Each write has an id, which is its body and one of its headers.
import { hash } from 'node:crypto'
import { Agent } from 'undici'
import type { HttpRequest, HttpResponse } from '../../../src/cluster/cluster-client.js'
import { range } from '../../../src/cluster/cluster-layout.js'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { passed } from '../../helpers/at-once.js'
import type { Operation, Value } from '../checker/history.js'
import { type FaultyCluster, limits } from './faulty-cluster.js'
import { writeHeader } from './volume-watch.js'

/** Who sends a request, and where. */
export interface Client {
  readonly coordinator: number
  readonly bucket: string
  readonly timeoutMs: number
}

/** A cluster or a server. */
export interface Observed extends Pick<FaultyCluster, 'volumes' | 's3Url' | 'observe'> {
  /** The Unix sockets that lead to its URLs, by coordinator. */
  readonly socketPaths?: ReadonlyMap<number, string>
  /** It refuses small parts, so multipart uploads have only one. */
  readonly hasDefaultLimits?: boolean
}

export type Condition = 'none' | 'absent' | 'unchanged'

interface Exchange extends Pick<Operation, 'coordinator' | 'startMs' | 'endMs'> {
  /** Undefined if there was no whole response. */
  readonly response: HttpResponse | undefined
  /** The status with its error code, or why there is none. */
  readonly outcome: string
}

interface Write {
  readonly method: string
  readonly key: string
  readonly value: Value
  readonly expects?: { readonly is: Value } | undefined
}

export interface OpenUpload {
  readonly id: string
  complete(condition: Condition): Promise<void>
}

/**
 * The keys of a bucket by their use. `mixed` keys get every kind of write, `guarded` keys only conditional ones, and `archive` keys
 * rare multipart uploads, which stay long enough for the sweep of parts. A copy is read from a `mixed` key and written to a `copy` key, so
 * its ETag tells which write it has read. Only faults write `race`, `spread` and `missed` keys.
 */
const keyCounts = { mixed: 6, guarded: 3, copy: 2, race: 4, spread: 8, missed: 6, archive: 10 }
const missing = '404 NoSuchKey'
const refused = 'ECONNREFUSED'
const backOffMs = 25
/** Above 1 MiB, a body is streamed and not batched. */
const largeBodyBytes = 1_100_000

export function keysOf(bucket: string, use?: keyof typeof keyCounts): string[] {
  return Object.entries(keyCounts).flatMap(([name, count]) =>
    (use ?? name) === name ? range(count).map((number) => `${bucket}-${name}-${number}`) : [],
  )
}

export class Workload {
  readonly #steps = new Set<Promise<unknown>>()
  #rest: Promise<unknown> | undefined
  readonly operations: Operation[] = []
  /** Responses that are wrong whatever the order of operations. */
  readonly problems: string[] = []
  /** How often each request had each outcome. */
  readonly outcomes: Record<string, number> = {}
  /** Operations with a definite result. A listing counts once. */
  completed = 0
  readonly #faulty: Observed
  readonly #random: SeededRandom
  readonly #agent = new Agent()
  readonly #socketAgents = new Map<number, Agent>()
  /** What a client last saw of each key. */
  readonly #lastSeen = new Map<string, { readonly etag: string; readonly value: string }>()
  /** The ids of the writes, by the ETags that their bodies can have. */
  readonly #written = new Map<string, string>()
  #lastId = 0

  constructor(faulty: Observed, random: SeededRandom) {
    this.#faulty = faulty
    this.#random = random
    for (const [coordinator, socketPath] of faulty.socketPaths ?? [])
      this.#socketAgents.set(coordinator, new Agent({ connect: { socketPath } }))
  }

  /** No step runs during `work`. */
  async withoutSteps(work: () => Promise<unknown>): Promise<void> {
    const done = Promise.all(this.#steps).then(work)
    this.#rest = done.catch(() => undefined).then(() => (this.#rest = undefined))
    await done
  }

  async step(client: Client): Promise<void> {
    while (this.#rest !== undefined) await this.#rest
    const step = this.#step(client).finally(() => this.#steps.delete(step))
    this.#steps.add(step)
    await step
  }

  /** Sends a random request. */
  async #step(client: Client): Promise<void> {
    const random = this.#random
    const keyOf = (use?: keyof typeof keyCounts) => random.pick(keysOf(client.bucket, use))
    const hot = () => keyOf(random.pick(['mixed', 'mixed', 'mixed', 'guarded', 'copy']))
    const conditional = () => keyOf(random.pick(['mixed', 'guarded']))
    const condition = () => random.pick(['absent', 'unchanged'] as const)
    const choices: [weight: number, send: () => Promise<unknown>][] = [
      [31, () => this.read(client, hot())],
      [3, () => this.#tag(client, hot())],
      [12, () => this.read(client, hot(), 'HEAD')],
      [7, () => this.read(client, keyOf())],
      [4, () => this.list(client)],
      [16, () => this.put(client, keyOf('mixed'), 'none')],
      [10, () => this.put(client, conditional(), condition())],
      [6, () => this.delete(client, keyOf(random.pick(['mixed', 'mixed', 'copy'])), 'none')],
      [3, () => this.delete(client, conditional(), 'unchanged')],
      [4, () => this.#copy(client, keyOf('copy'), random.chance(0.3) ? 'absent' : 'none')],
      [2, () => this.uploadInParts(client, keyOf('mixed'), 'none')],
      [1, () => this.uploadInParts(client, conditional(), condition())],
      [1, () => this.uploadInParts(client, keyOf('archive'), 'absent')],
    ]
    let draw = random.between(1, 100)
    await choices.find(([weight]) => (draw -= weight) <= 0)?.[1]()
  }

  /** Returns the ETag, null if there is no object, and undefined if the request failed. */
  async read(
    client: Client,
    key: string,
    method: 'GET' | 'HEAD' = 'GET',
  ): Promise<string | null | undefined> {
    const { response, outcome, ...span } = await this.#send(client, method, { method, path: `/${key}` })
    const label = `${method}: ${outcome}`
    if (outcome === missing || (method === 'HEAD' && outcome === '404')) {
      this.#record({ key, label, ...span, expects: { is: null } })
      return null
    }
    if (response?.status !== 200) return undefined
    const [etag, value] = [String(response.headers['etag']), String(response.headers[writeHeader])]
    const body = response.body.toString().trimEnd()
    const isOwn = key.includes('-copy-') || body === value
    if (method === 'GET' && (!isOwn || !etagsOf(response.body.toString()).includes(etag)))
      this.problems.push(`GET ${key} returned the body ${body.slice(0, 40)} for write ${value}, ETag ${etag}`)
    this.#lastSeen.set(key, { etag, value })
    this.#record({ key, label, ...span, expects: { is: value }, version: this.#versionOf(value) })
    return etag
  }

  /** Counts as a read of every key of keysOf(). Returns the ETags by key, or undefined if the request failed. */
  async list(client: Client): Promise<Map<string, string> | undefined> {
    const path = `?list-type=2&prefix=${client.bucket}-`
    const { response, outcome, ...span } = await this.#send(client, 'list', { path })
    if (response?.status !== 200) return undefined
    const entries = [...response.body.toString().matchAll(/<Contents>.*?<\/Contents>/gs)].map(
      ([entry]) => [elementIn(entry, 'Key'), etagIn(entry)] as const,
    )
    const [etags, keys] = [new Map(entries), keysOf(client.bucket)]
    if (keys.filter((key) => etags.has(key)).length !== entries.length)
      this.problems.push(`A listing has unknown or repeated keys: ${entries.join(' ')}`)
    for (const key of keys) {
      const etag = etags.get(key)
      const [is = null, other] = etag === undefined ? [] : this.#valuesWith(key, etag)
      // Copies of one source have the same ETag.
      if (other !== undefined) continue
      this.operations.push({
        key,
        label: `list: ${outcome}`,
        ...span,
        expects: { is },
        version: this.#versionOf(is),
      })
    }
    this.completed++
    return etags
  }

  /** Returns whether the result is definite. */
  async put(client: Client, key: string, condition: Condition, value = this.nextId()): Promise<boolean> {
    const { headers, expects, name } = this.#conditionOf(key, condition)
    const body = this.#bodyOf(value)
    const request = {
      method: 'PUT',
      path: `/${key}`,
      body,
      headers: { ...headers, [writeHeader]: value },
    } as const
    const method = `PUT${name}`
    return this.#recordWrite({ method, key, value, expects }, await this.#send(client, method, request))
  }

  async delete(client: Client, key: string, condition: 'none' | 'unchanged'): Promise<void> {
    if (condition === 'unchanged' && !this.#lastSeen.has(key)) return
    const { headers, expects, name } = this.#conditionOf(key, condition)
    const method = `DELETE${name}`
    const exchange = await this.#send(client, method, { method: 'DELETE', path: `/${key}`, headers })
    this.#recordWrite({ method, key, value: null, expects }, exchange)
  }

  nextId(): string {
    return `write-${String(++this.#lastId).padStart(6, '0')}`
  }

  async close(): Promise<void> {
    await Promise.all([this.#agent, ...this.#socketAgents.values()].map((agent) => agent.destroy()))
  }

  /** The id of the write whose body has this ETag. */
  sourceOf(etag: string): string {
    return this.#written.get(etag) ?? `unknown ETag ${etag}`
  }

  #valuesWith(key: string, etag: string): string[] {
    const source = this.sourceOf(etag)
    const copies = key.includes('-copy-') ? this.#faulty.volumes.copiesOf(key, source) : []
    return copies.length === 0 ? [source] : copies
  }

  #versionOf(value: Value): string | undefined {
    return value === null ? undefined : this.#faulty.volumes.versionOf(value)
  }

  /** Whatever its outcome, it must not change which object the key has. So it counts as a read. */
  async #tag(client: Client, key: string): Promise<void> {
    const tag = `<Tag><Key>round</Key><Value>${this.completed}</Value></Tag>`
    const body = `<Tagging><TagSet>${tag}</TagSet></Tagging>`
    const { outcome, coordinator, startMs, endMs } = await this.#send(client, 'tag', {
      method: 'PUT',
      path: `/${key}?tagging`,
      body,
    })
    const step = { key, label: `tag: ${outcome}`, coordinator, startMs, endMs }
    if (outcome === '200') this.#record({ ...step, expects: { isNot: null } })
    else if (outcome === missing) this.#record({ ...step, expects: { is: null } })
  }

  async #copy(client: Client, key: string, condition: 'none' | 'absent'): Promise<void> {
    const [source, value] = [this.#random.pick(keysOf(client.bucket, 'mixed')), this.nextId()]
    const { headers, expects, name } = this.#conditionOf(key, condition)
    const copy = { 'x-amz-copy-source': `/${client.bucket}/${source}`, 'x-amz-metadata-directive': 'REPLACE' }
    const method = `copy${name}`
    const request = {
      method: 'PUT',
      path: `/${key}`,
      headers: { ...headers, ...copy, [writeHeader]: value },
    } as const
    const exchange = await this.#send(client, method, request)
    const { response, outcome, ...span } = exchange
    const label = `source of a copy: ${outcome}`
    if (outcome === missing) {
      this.#record({ key: source, label, ...span, expects: { is: null } })
      return
    }
    this.#recordWrite({ method, key, value, expects }, exchange)
    if (response?.status !== 200 || outcome !== '200') return
    const is = this.sourceOf(etagIn(response.body.toString()))
    this.operations.push({ key: source, label, ...span, expects: { is }, version: this.#versionOf(is) })
  }

  async uploadInParts(client: Client, key: string, condition: Condition): Promise<void> {
    await (await this.beginUpload(client, key))?.complete(condition)
  }

  /** Uploads the parts. Returns undefined if a request failed. */
  async beginUpload(client: Client, key: string): Promise<OpenUpload | undefined> {
    const value = this.nextId()
    const begin = { method: 'POST', path: `/${key}?uploads`, headers: { [writeHeader]: value } } as const
    const begun = await this.#send(client, 'begin upload', begin)
    if (begun.outcome !== '200') return undefined
    const id = String(elementIn(String(begun.response?.body), 'UploadId'))
    const path = `/${key}?uploadId=${id}`
    let parts = ''
    const whole = this.#bodyOf(value)
    for (const [at, body] of (this.#faulty.hasDefaultLimits ? [whole] : partsOf(whole)).entries()) {
      const part = { method: 'PUT', path: `${path}&partNumber=${at + 1}`, body } as const
      const { response } = await this.#send(client, 'upload part', part)
      if (response?.status !== 200) return undefined
      parts += `<Part><PartNumber>${at + 1}</PartNumber><ETag>${String(response.headers['etag'])}</ETag></Part>`
    }
    const body = `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`
    const complete = async (condition: Condition) => {
      const { headers, expects, name } = this.#conditionOf(key, condition)
      const method = `complete upload${name}`
      const exchange = await this.#send(client, method, { method: 'POST', path, body, headers })
      this.#recordWrite({ method, key, value, expects }, exchange)
    }
    return { id, complete }
  }

  #bodyOf(value: string): string {
    const body = this.#random.chance(0.002) ? value.padEnd(largeBodyBytes) : value
    for (const etag of etagsOf(body)) this.#written.set(etag, value)
    return body
  }

  #conditionOf(
    key: string,
    condition: Condition,
  ): { headers: Record<string, string>; expects?: Write['expects']; name: string } {
    if (condition === 'none') return { headers: {}, name: '' }
    const seen = condition === 'unchanged' ? this.#lastSeen.get(key) : undefined
    if (seen === undefined)
      return { headers: { 'if-none-match': '*' }, expects: { is: null }, name: ' If-None-Match' }
    return { headers: { 'if-match': seen.etag }, expects: { is: seen.value }, name: ' If-Match' }
  }

  /** Returns whether the result is definite. */
  #recordWrite({ method, key, value, expects }: Write, { response, outcome, ...span }: Exchange): boolean {
    const step = { key, label: `${method}: ${outcome}`, ...span }
    const write = { ...step, expects, writes: value }
    if (outcome === '204') this.#record(write)
    else if (outcome === '200' && value !== null) {
      const etag = String(response?.headers['etag'] ?? etagIn(String(response?.body)))
      this.#lastSeen.set(key, { etag, value })
      this.#record({ ...write, version: this.#versionOf(value) })
    } else if (outcome.endsWith(' PreconditionFailed') && expects !== undefined)
      this.#record({ ...step, expects: { isNot: expects.is } })
    else if (outcome.endsWith(' NoSuchKey')) this.#record({ ...step, expects: { is: null } })
    else {
      if (outcome !== refused) this.operations.push({ ...write, isIndeterminate: true })
      return false
    }
    return true
  }

  #record(operation: Operation): void {
    this.operations.push(operation)
    this.completed++
  }

  async #send(
    { coordinator, bucket, timeoutMs }: Client,
    name: string,
    request: HttpRequest,
  ): Promise<Exchange> {
    const { method = 'GET', path, body = null, headers = {} } = request
    const origin = this.#faulty.s3Url(coordinator)
    const startMs = this.#faulty.observe()
    let response: HttpResponse | undefined
    let outcome: string
    try {
      const signal = AbortSignal.timeout(timeoutMs)
      const head = await (this.#socketAgents.get(coordinator) ?? this.#agent).request({
        origin,
        method,
        path: `/${bucket}${path}`,
        body,
        headers,
        signal,
      })
      response = {
        status: head.statusCode,
        headers: head.headers,
        body: Buffer.from(await head.body.arrayBuffer()),
      }
      const code = elementIn(response.body.toString('latin1', 0, 512), 'Code')
      // A slow copy or completion reports its error after the status 200.
      if (response.status === 200 && method !== 'GET' && code !== '')
        response = { ...response, status: { PreconditionFailed: 412, NoSuchKey: 404 }[code] ?? 503 }
      outcome = `${response.status} ${code}`.trim()
    } catch (error) {
      const { name: kind, code } = error as NodeJS.ErrnoException
      outcome = typeof code === 'string' ? code : kind
    }
    const endMs = this.#faulty.observe()
    this.outcomes[`${name}: ${outcome}`] = (this.outcomes[`${name}: ${outcome}`] ?? 0) + 1
    if (response === undefined || response.status >= 500) await passed(backOffMs)
    return { coordinator, startMs, endMs, response, outcome }
  }
}

function elementIn(xml: string, name: string): string {
  return new RegExp(`<${name}>([^<]*)</${name}>`).exec(xml)?.[1] ?? ''
}

function etagIn(xml: string): string {
  return `"${/[0-9a-f]{32}(?:-\d+)?/.exec(elementIn(xml, 'ETag'))?.[0]}"`
}

function partsOf(body: string): string[] {
  return [body.slice(0, limits.partBytesMin), body.slice(limits.partBytesMin)]
}

/** That of a single upload, and those of multipart uploads. */
function etagsOf(body: string): string[] {
  const digests = Buffer.concat(partsOf(body).map((part) => hash('md5', part, 'buffer')))
  return [
    `"${hash('md5', body)}"`,
    `"${hash('md5', digests)}-2"`,
    `"${hash('md5', hash('md5', body, 'buffer'))}-1"`,
  ]
}
