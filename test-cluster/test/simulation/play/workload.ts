// The clients. They call the library's bucket of a coordinator, and record each call for the history checker. The body of a write is its id.
import type { Bucket, WriteConditions } from '../../../../packages/coordinator/src/core/index.js'
import { codeOf } from '../../../../packages/protocol/src/index.js'
import { sleep } from '../../../../packages/system/src/index.js'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import type { Operation, Value } from '../../consistency/checker/history.js'
import { scheduler } from '../runtime/scheduler.js'
import type { PlannedClient, PlannedRequest, Request } from './plan.js'
import { bucketName, type Site } from './site.js'

type Step = Pick<Operation, 'key' | 'expects' | 'writes' | 'version' | 'isIndeterminate'>

interface Call {
  readonly label: string
  /** Returns what the call has shown, unless it fails. */
  readonly send: (bucket: Bucket) => Promise<Step[]>
  /** What it may have done if it fails. */
  readonly write?: Step
  /** What it has shown if its condition fails. */
  readonly refusal?: Step | undefined
}

/** The checker's work grows exponentially with the writes of one key that are in flight. */
const writesPerKeyMax = 3
const requestsPerClientMax = 6
const burstGapMs = 5

export class Workload {
  readonly operations: Operation[] = []
  /** Errors that no fault explains. */
  readonly problems: string[] = []
  /** The planned keys, and the keys that are written only once. */
  readonly keys: string[]
  /** Only the planned keys. */
  readonly readKeys: readonly string[]
  inFlight = 0
  readonly #site: Site
  readonly #lastSeen = new Map<
    string,
    { readonly etag: string; readonly version: string; readonly value: string }
  >()
  readonly #writing = new Map<string, number>()
  /** A tombstone does not show its request. So a coordinator gets only one unconditional delete of a key at a time. */
  readonly #deleting = new Set<string>()
  #lastId = 0

  constructor(site: Site) {
    this.#site = site
    this.keys = [...site.plan.keys, ...site.plan.quietKeys]
    this.readKeys = [...this.keys]
  }

  /** It does not wait for responses, so requests pile up behind a fault, as those of visitors do. */
  async runClient(
    { coordinator, requests, everyMs, burstLength }: PlannedClient,
    untilMs: number,
  ): Promise<void> {
    const random: SeededRandom = scheduler.randomFor('client')
    let open = 0
    while (true) {
      await sleep(-Math.log(1 - random.next()) * everyMs)
      for (let left = burstLength; left > 0; left--) {
        if (scheduler.nowMs >= untilMs) return
        const request = random.pick(requests)
        const key = this.#keyFor(
          request,
          random.pick(request === 'get' || request === 'head' ? this.readKeys : this.#site.plan.keys),
        )
        if (open < requestsPerClientMax) {
          open++
          void this.send(coordinator, request, key).then(() => open--)
        }
        if (left > 1) await sleep(burstGapMs)
      }
    }
  }

  /** Resolves when the request has begun. */
  async begin(planned: PlannedRequest): Promise<void> {
    const { coordinator, request } = planned
    await this.#site.until(planned)
    void this.send(coordinator, request, this.#keyFor(request, 'key1'))
  }

  /** Returns whether the result is definite. Call it outside of the site. */
  async send(coordinator: number, request: Request, key: string): Promise<boolean> {
    const name = `coordinator${coordinator}`
    const bucket = this.#site.coordinators.get(name)?.bucket(bucketName)
    const { label, send, write, refusal } = this.#callOf(request, key)
    const countWrite = (by: number) => write && this.#writing.set(key, (this.#writing.get(key) ?? 0) + by)
    if (bucket === undefined || (write !== undefined && this.#writing.get(key) === writesPerKeyMax))
      return false
    const target = `${name} ${key}`
    if (request === 'delete' && this.#deleting.has(target)) return false
    if (request === 'delete') this.#deleting.add(target)
    const process = this.#site.process(name)
    this.inFlight++
    countWrite(1)
    const isDefinite = await new Promise<boolean>((resolve) => {
      let startMs: number | undefined
      const end = (steps: readonly Step[] | undefined, outcome: string) => {
        process.onKill.delete(onKill)
        const attempted =
          write === undefined || startMs === undefined ? [] : [{ ...write, isIndeterminate: true }]
        const period = { coordinator, startMs: startMs ?? 0, endMs: scheduler.nowMs }
        for (const step of steps ?? attempted)
          this.operations.push({ ...step, ...period, label: `${label}: ${outcome}` })
        scheduler.note(
          `ends ${label} of ${key}: ${outcome} ${steps === undefined ? '' : JSON.stringify(steps)}`,
        )
        scheduler.outside.run(() => resolve(steps !== undefined))
      }
      const onKill = () => end(undefined, 'killed')
      process.onKill.add(onKill)
      process.run(() => {
        startMs = scheduler.nowMs
        scheduler.note(`begins ${label} of ${key}${write === undefined ? '' : ` = ${write.writes}`}`)
        send(bucket).then(
          (steps) => end(steps, 'done'),
          (error: unknown) => {
            const code = codeOf(error)
            if (code === undefined)
              this.problems.push(`${label} of ${key} has thrown ${(error as Error).stack}`)
            end(
              code === 'PRECONDITION_FAILED' && refusal !== undefined ? [refusal] : undefined,
              code ?? 'error',
            )
          },
        )
      })
    })
    this.inFlight--
    countWrite(-1)
    if (request === 'delete') this.#deleting.delete(target)
    return isDefinite
  }

  #keyFor(request: Request, usual: string): string {
    if (request !== 'put new') return usual
    const key = `new${this.keys.length}`
    this.keys.push(key)
    return key
  }

  #callOf(request: Request, key: string): Call {
    if (request === 'list') return { label: request, send: (bucket) => this.#list(bucket) }
    if (request === 'head')
      return { label: request, send: async (bucket) => [this.#seen(key, await bucket.head(key))] }
    if (request === 'get') return { label: request, send: (bucket) => this.#get(bucket, key) }
    const seen = this.#lastSeen.get(key)
    const isConditional = request.startsWith('conditional')
    const conditions: WriteConditions = !isConditional
      ? {}
      : seen
        ? { ifMatch: seen.etag }
        : { ifNoneMatch: '*' }
    const expects = isConditional ? { is: seen?.value ?? null } : undefined
    const refusal = expects && { key, expects: { isNot: expects.is }, version: seen?.version }
    if (request.endsWith('delete') && conditions.ifNoneMatch === undefined) {
      const write = { key, expects, writes: null }
      const send = async (bucket: Bucket) => {
        const hasExisted = await bucket.delete(key, conditions)
        this.#lastSeen.delete(key)
        return [hasExisted || !isConditional ? write : { key, expects: { is: null } }]
      }
      return { label: request, write, refusal, send }
    }
    const write = { key, expects, writes: `write${++this.#lastId}` }
    const send = async (bucket: Bucket) => {
      const { etag, version } = await bucket.put(key, Buffer.from(write.writes), conditions)
      this.#lastSeen.set(key, { etag, version, value: write.writes })
      return [{ ...write, version }]
    }
    return { label: isConditional ? 'conditional put' : 'put', write, refusal, send }
  }

  async #get(bucket: Bucket, key: string): Promise<Step[]> {
    const open = await bucket.get(key)
    const body = open && Buffer.concat(await open.body.toArray()).toString()
    if (open !== undefined && body !== this.#valueOf(key, open.photo.version))
      this.problems.push(`The version ${open.photo.version} of ${key} has the wrong body ${body}`)
    return [this.#seen(key, open?.photo)]
  }

  /** A listing counts as a read of every planned key. */
  async #list(bucket: Bucket): Promise<Step[]> {
    const { photos } = await bucket.list({ prefix: 'key' })
    return this.readKeys.map((key) =>
      this.#seen(
        key,
        photos.find(({ name }) => name === key),
      ),
    )
  }

  #seen(key: string, photo: { readonly version: string; readonly etag: string } | undefined): Step {
    const value = photo === undefined ? null : this.#valueOf(key, photo.version)
    if (photo === undefined || value === null) this.#lastSeen.delete(key)
    else this.#lastSeen.set(key, { etag: photo.etag, version: photo.version, value })
    return { key, expects: { is: value }, version: photo?.version }
  }

  #valueOf(key: string, version: string): Value {
    const replica = this.#site.replicas.findLast(
      (each) => each.key === key && each.version === version && each.value !== null,
    )
    return replica?.value ?? `unknown version ${version}`
  }
}
