// Gathers requests about small photos for a store while others are on their way to it, and sends them as one. A request to an idle store
// leaves at once. So nobody waits to make a batch larger, and a busy store gets few requests about many photos each.
import { type BatchRecord, batchRecordBytes, batchRecordsMax } from '@backpack/protocol'
import type { BatchSupport } from './batch-support.js'
import type { StoreNode } from './node-client.js'

/** While the store works on one request, the next one is on its way. */
const underWayMax = 2
/** One more request leaves after this time if none has ended: a connection may be dead. */
const patienceMs = 250
/** So much keeps neither side busy for long. */
const bytesMax = 2 * 1024 * 1024

export interface BatchedRequest<Result> {
  /** Undefined if the photo must go alone. */
  readonly recordOf: () => BatchRecord | undefined
  /** Sends the request by itself. */
  readonly alone: () => Promise<Result>
  readonly signal: AbortSignal | undefined
}

/** Undefined: the store knows no batches. Otherwise a result for each record, or the error of it. Throws NODE_AWAY. */
export type SendBatch<Result> = (
  node: StoreNode,
  records: readonly BatchRecord[],
) => Promise<readonly (Result | Error)[] | undefined>

type Takers = Pick<BatchSupport, 'has' | 'refused'>

interface Waiting<Result> {
  readonly photo: BatchedRequest<Result>
  readonly record: BatchRecord
  readonly resolve: (result: Result | Promise<Result>) => void
  readonly reject: (error: unknown) => void
}

/** For whoever has many requests, and wants few batches more than early answers. */
export interface Patience {
  /** A batch waits until it has so many requests, */
  readonly together: number
  /** but not longer than this. */
  readonly waitMs: number
}

const noPatience: Patience = { together: 1, waitMs: 0 }

/** What is on its way to one store. */
interface Gate<Result> {
  node: StoreNode
  underWay: number
  waiting: Waiting<Result>[]
  isSending: boolean
  patience: NodeJS.Timeout | undefined
}

export class BatchedRequests<Result> {
  readonly #takers: Takers
  readonly #send: SendBatch<Result>
  readonly #patience: Patience
  /** By address, as long as something is on its way there. */
  readonly #gates = new Map<string, Gate<Result>>()

  constructor(takers: Takers, send: SendBatch<Result>, patience = noPatience) {
    this.#takers = takers
    this.#send = send
    this.#patience = patience
  }

  ask(node: StoreNode, photo: BatchedRequest<Result>): Promise<Result> {
    const gate = this.#gateOf(node)
    const isIdle = this.#patience.together === 1 && gate.underWay === 0 && gate.waiting.length === 0
    if (isIdle || photo.signal?.aborted === true || !this.#takers.has(node)) {
      return this.#during(gate, photo.alone)
    }
    const record = photo.recordOf()
    if (record === undefined) return photo.alone()
    gate.node = node
    return this.#gather(gate, photo, record)
  }

  async #gather(gate: Gate<Result>, photo: BatchedRequest<Result>, record: BatchRecord): Promise<Result> {
    const { signal } = photo
    let onAbort: (() => void) | undefined
    try {
      return await new Promise((resolve, reject) => {
        const waiting = { photo, record, resolve, reject }
        gate.waiting.push(waiting)
        this.#sendSoon(gate)
        if (signal === undefined) return
        onAbort = () => {
          gate.waiting = gate.waiting.filter((each) => each !== waiting)
          reject(signal.reason as Error)
        }
        signal.addEventListener('abort', onAbort, { once: true })
      })
    } finally {
      if (onAbort !== undefined) signal?.removeEventListener('abort', onAbort)
    }
  }

  #gateOf(node: StoreNode): Gate<Result> {
    let gate = this.#gates.get(node.url)
    if (gate === undefined) {
      gate = { node, underWay: 0, waiting: [], isSending: false, patience: undefined }
      this.#gates.set(node.url, gate)
    }
    return gate
  }

  async #during<Ended>(gate: Gate<Result>, work: () => Promise<Ended>): Promise<Ended> {
    gate.underWay++
    try {
      return await work()
    } finally {
      gate.underWay--
      clearTimeout(gate.patience)
      gate.patience = undefined
      if (gate.waiting.length > 0) this.#sendSoon(gate)
      else if (gate.underWay === 0) this.#gates.delete(gate.node.url)
    }
  }

  /** What arrives in the same turn goes together. */
  #sendSoon(gate: Gate<Result>): void {
    if (gate.isSending) return
    const isBusy = gate.underWay >= underWayMax
    if (isBusy || gate.waiting.length < this.#patience.together) {
      const sendNext = () => {
        gate.patience = undefined
        this.#sendNext(gate)
      }
      gate.patience ??= setTimeout(sendNext, isBusy ? patienceMs : this.#patience.waitMs)
      return
    }
    gate.isSending = true
    setImmediate(() => {
      gate.isSending = false
      this.#sendNext(gate)
    })
  }

  #sendNext(gate: Gate<Result>): void {
    const photos = takeSome(gate)
    const [first] = photos
    if (first === undefined) return
    if (photos.length === 1) first.resolve(this.#during(gate, first.photo.alone))
    else void this.#during(gate, () => this.#sendTogether(gate.node, photos))
    if (gate.waiting.length > 0) this.#sendSoon(gate)
  }

  /** Never rejects. */
  async #sendTogether(node: StoreNode, photos: readonly Waiting<Result>[]): Promise<void> {
    try {
      const results = await this.#send(
        node,
        photos.map(({ record }) => record),
      )
      if (results === undefined) {
        this.#takers.refused(node)
        // Nobody waits for the others any more.
        const wanted = photos.filter(({ photo }) => photo.signal?.aborted !== true)
        for (const { photo, resolve } of wanted) resolve(photo.alone())
        return
      }
      for (const [at, { resolve, reject }] of photos.entries()) {
        const result = results[at] as Result | Error
        if (result instanceof Error) reject(result)
        else resolve(result)
      }
    } catch (error) {
      for (const { reject } of photos) reject(error)
    }
  }
}

function takeSome<Result>(gate: Gate<Result>): Waiting<Result>[] {
  let bytes = 0
  let count = 0
  for (const { record } of gate.waiting) {
    bytes += batchRecordBytes(record)
    if (count > 0 && (bytes > bytesMax || count >= batchRecordsMax)) break
    count++
  }
  return gate.waiting.splice(0, count)
}
