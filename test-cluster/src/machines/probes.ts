// Measures how long an outage affects S3 clients. Requests begin at a fixed rate, whether or not earlier ones have ended, and are never
// repeated. They are presigned, so they also show that the proxy preserves what is signed.
import { createHmac, hash } from 'node:crypto'
import { Agent } from 'undici'
import { proxyAddress } from './guide-cluster.js'

export const probeKinds = ['read', 'upload', 'conditional'] as const
export type ProbeKind = (typeof probeKinds)[number]

export interface ProbeOptions {
  /** Leads to the proxy. */
  readonly socketPath: string
  readonly key: { readonly accessKey: string; readonly secretKey: string }
  readonly bucket: string
  readonly kinds: readonly ProbeKind[]
}

/** The times are those of performance.now(). */
export interface Probe {
  readonly kind: ProbeKind
  readonly startMs: number
  endMs?: number
  /** The status, or why there is no correct response. */
  outcome?: string
}

const everyMs = 200
const timeoutMs = 20_000
/** A request that takes longer counts as affected, even if it succeeds. */
const slowMs = 2_000
const bodyBytes = 4_096
/** Reads take the acknowledged names in steps of this prime, so that they get old and new ones. */
const readStride = 7_919

export class Probes {
  /** The names whose uploads were acknowledged. Each is written only once. */
  readonly acknowledged: string[] = []
  readonly #options: ProbeOptions
  readonly #agent: Agent
  readonly #probes: Probe[] = []
  readonly #running = new Set<Promise<unknown>>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: ProbeOptions) {
    this.#options = options
    this.#agent = new Agent({ connect: { socketPath: options.socketPath } })
  }

  start(): void {
    this.#timer = setInterval(() => {
      // In a fixed order, the proxy's round robin could send all requests of one kind to the same machine.
      const { kinds } = this.#options
      for (const kind of Math.random() < 0.5 ? kinds : kinds.toReversed()) this.#launch(kind)
    }, everyMs)
  }

  /** Resolves when the last request has ended. */
  async stop(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(this.#running)
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    await this.#agent.destroy()
  }

  /** The requests that began before `toMs`, ended after `fromMs`, and failed or were slow. Waits for those that are still running. */
  async affected(kind: ProbeKind, { fromMs, toMs }: { fromMs: number; toMs: number }): Promise<Probe[]> {
    await Promise.all(this.#running)
    return this.#probes.filter(
      ({ kind: own, startMs, endMs = Infinity, outcome }) =>
        own === kind && startMs < toMs && endMs > fromMs && (outcome !== '200' || endMs - startMs > slowMs),
    )
  }

  /** Returns the outcome, which for a read is 200 only with the uploaded body. An empty name stands for the bucket. Never rejects. */
  async send(method: 'GET' | 'PUT', name: string, headers: Record<string, string> = {}): Promise<string> {
    const content = name === '' ? '' : name.padEnd(bodyBytes, hash('sha256', name))
    try {
      const { statusCode, body } = await this.#agent.request({
        origin: `http://${proxyAddress}`,
        path: presign(method, `/${this.#options.bucket}${name && `/${name}`}`, this.#options.key),
        method,
        headers,
        body: method === 'PUT' ? content : null,
        signal: AbortSignal.timeout(timeoutMs),
      })
      const text = await body.text()
      if (statusCode !== 200) return `${statusCode} ${/<Code>(\w+)/.exec(text)?.[1] ?? ''}`.trim()
      return method === 'PUT' || text === content ? '200' : 'wrong body'
    } catch (error) {
      const { name: kind, code } = error as NodeJS.ErrnoException
      return typeof code === 'string' ? code : kind
    }
  }

  #launch(kind: ProbeKind): void {
    const { acknowledged } = this
    const number = this.#probes.length
    const name =
      kind === 'read' ? acknowledged[(number * readStride) % acknowledged.length] : `${kind}-${number}`
    if (name === undefined) return
    const probe: Probe = { kind, startMs: performance.now() }
    this.#probes.push(probe)
    const headers = kind === 'conditional' ? { 'if-none-match': '*' } : {}
    const running = this.send(kind === 'read' ? 'GET' : 'PUT', name, headers).then((outcome) => {
      Object.assign(probe, { outcome, endMs: performance.now() })
      if (kind !== 'read' && outcome === '200') acknowledged.push(name)
      this.#running.delete(running)
    })
    this.#running.add(running)
  }
}

/** From `fromMs` to the end of the last of these requests. */
export function recoveryMs(affected: readonly Probe[], fromMs: number): number {
  return Math.round(Math.max(0, ...affected.map(({ endMs = Infinity }) => endMs - fromMs)))
}

/** Such as `3 × 503, 12 × slow`. */
export function describeOutcomes(affected: readonly Probe[]): string {
  const outcomes = affected.map(({ outcome }) => (outcome === '200' ? 'slow' : outcome))
  const countOf = (outcome?: string) => outcomes.filter((each) => each === outcome).length
  return [...new Set(outcomes)].map((outcome) => `${countOf(outcome)} × ${outcome}`).join(', ')
}

function presign(method: string, path: string, { accessKey, secretKey }: ProbeOptions['key']): string {
  const algorithm = 'AWS4-HMAC-SHA256'
  const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest()
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')
  const scope = `${time.slice(0, 8)}/us-east-1/s3/aws4_request`
  const credential = encodeURIComponent(`${accessKey}/${scope}`)
  const query = `X-Amz-Algorithm=${algorithm}&X-Amz-Credential=${credential}&X-Amz-Date=${time}&X-Amz-Expires=3600&X-Amz-SignedHeaders=host`
  const request = [method, path, query, `host:${proxyAddress}`, '', 'host', 'UNSIGNED-PAYLOAD'].join('\n')
  const key = scope.split('/').reduce(hmac, Buffer.from(`AWS4${secretKey}`))
  const signature = hmac(key, [algorithm, time, scope, hash('sha256', request)].join('\n'))
  return `${path}?${query}&X-Amz-Signature=${signature.toString('hex')}`
}
