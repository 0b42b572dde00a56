// Uploads that continue while faults hit a cluster. Acknowledged ones are recorded, to be verified afterwards.
import { setTimeout as delay } from 'node:timers/promises'
import { expect } from 'vitest'
import { pathOf, type HttpResponse } from '../../src/cluster/cluster-client.js'
import type { TestCluster } from '../../src/cluster/test-cluster.js'
import { fullFaults } from '../../src/helpers/fault-count.js'
import { until } from '../../src/helpers/until.js'
import { untilQueueDelivers } from './redis-tasks.js'

/** With short counts, the pause of a client while no test waits for uploads. It leaves CPU time to starting servers. */
const idlePauseMs = 250

export interface Acknowledged {
  readonly name: string
  readonly shardId: string
  readonly etag: string
  /** Made before the response, the first included. */
  readonly copies: number
  /** Undefined: its content is its name. */
  readonly bytes: number | undefined
  /** The times of the request and of the response, by performance.now(). */
  readonly sentAtMs: number
  readonly respondedAtMs: number
}

/** The other nodes get their copies through the queue. */
export const oneCopy: Readonly<Record<string, string>> = { 'X-Backpack-Copies': '1' }

export interface UploadsOptions {
  /** Of each upload. Default: none, so that all nodes get it at once. */
  readonly headers?: () => Readonly<Record<string, string>>
  /** Ids of the coordinators, used round-robin; default: all of them. */
  readonly through?: readonly number[]
  /** Default: the name is the content. */
  readonly sizeBytes?: () => number
  /** An upload whose connection broke is counted and forgotten; else it ends the run. */
  readonly mayBreak?: boolean
}

export class AcknowledgedUploads implements AsyncDisposable {
  /** Cut off before any response. */
  broken = 0
  readonly acknowledged: Acknowledged[] = []
  /** Responses other than 200, each with its text. */
  readonly refused: { readonly status: number; readonly text: string }[] = []
  readonly #cluster: TestCluster
  readonly #prefix: string
  #count = 0
  #stopped = false
  #isAwaited = false
  #uploading: Promise<void>[] = []

  readonly #options: UploadsOptions

  constructor(cluster: TestCluster, prefix: string, options: UploadsOptions = {}) {
    this.#cluster = cluster
    this.#prefix = prefix
    this.#options = options
  }

  /** Uploads with the given concurrency until stop(), round-robin through the coordinators. */
  start(count: number): void {
    this.#stopped = false
    this.#uploading = Array.from({ length: count }, async () => {
      while (!this.#stopped) {
        await this.one()
        if (!fullFaults && !this.#isAwaited) await delay(idlePauseMs)
      }
    })
  }

  /** After start(): uploads without pauses until `count` more are acknowledged. Others are in flight when it resolves. */
  async untilMore(count: number, limitMs?: number): Promise<void> {
    const goal = this.acknowledged.length + count
    this.#isAwaited = true
    try {
      await until(() => this.acknowledged.length >= goal, `${count} more uploads are acknowledged`, limitMs)
    } finally {
      this.#isAwaited = false
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await Promise.all(this.#uploading)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  /** `count` of them, one after the other. */
  async several(count: number): Promise<void> {
    for (let left = count; left > 0; left--) await this.one()
  }

  /** A blob whose content is its name, repeated. */
  async one(headers = this.#options.headers?.() ?? {}): Promise<void> {
    const number = this.#count++
    const { through = [...this.#cluster.coordinators.keys()], sizeBytes, mayBreak = false } = this.#options
    const bytes = sizeBytes?.()
    const name = `${this.#prefix} ${number}.txt`
    const sentAtMs = performance.now()
    const coordinator = this.#cluster.coordinator(through[number % through.length] ?? 1)
    const httpRequest = { method: 'PUT', path: pathOf(name), body: contentOf(name, bytes), headers } as const
    let response: HttpResponse
    try {
      response = await this.#cluster.request(coordinator, httpRequest)
    } catch (error) {
      if (!mayBreak) throw error
      this.broken++
      return
    }
    const { status, headers: given, body } = response
    const respondedAtMs = performance.now()
    if (status !== 200) {
      this.refused.push({ status, text: body.toString() })
      return
    }
    const etag = String(given['etag'])
    const copies = Number(given['x-backpack-copies'])
    const shardId = String(given['x-backpack-shard'])
    this.acknowledged.push({ name, shardId, etag, copies, bytes, sentAtMs, respondedAtMs })
  }

  /** Nodes of its shard that have a blob as it was acknowledged. */
  async nodesWith({ name, shardId, etag, bytes }: Acknowledged): Promise<number> {
    const nodes = this.#cluster.nodesOf(shardId)
    const responses = await Promise.all(nodes.map((id) => this.#cluster.getFrom(id, name)))
    return responses.filter((response) => isSame(response, contentOf(name, bytes), etag)).length
  }

  /** Resolves once every node of its shard has each of them. Rejects with those that lack a copy after `limitMs`. */
  async untilEverywhere(limitMs: number): Promise<void> {
    let lacking: readonly Acknowledged[] = this.acknowledged
    const complete = async () => {
      const still: Acknowledged[] = []
      for (const each of lacking) {
        if ((await this.nodesWith(each)) < this.#cluster.nodesOf(each.shardId).length) still.push(each)
      }
      lacking = still
      return still.length === 0
    }
    try {
      await untilQueueDelivers(this.#cluster, complete, 'every acknowledged blob is on all nodes', limitMs)
    } catch (cause) {
      const names = lacking.slice(0, 5).map(({ name }) => name)
      throw new Error(`${lacking.length} acknowledged blobs lack a copy: ${names.join(', ')}`, { cause })
    }
  }

  /** Checks that uploads sent and acknowledged in this period had all their copies before the response, and are stored. */
  async expectCopiedDirectly(fromMs: number, toMs: number): Promise<number> {
    const direct = this.acknowledged.filter((each) => each.sentAtMs > fromMs && each.respondedAtMs < toMs)
    for (const each of direct) {
      const nodes = this.#cluster.nodesOf(each.shardId).length
      expect([each.copies, await this.nodesWith(each)], each.name).toEqual([nodes, nodes])
    }
    return direct.length
  }
}

function contentOf(name: string, bytes: number | undefined): Buffer {
  return bytes === undefined ? Buffer.from(name) : Buffer.alloc(bytes, name)
}

function isSame({ status, headers, body }: HttpResponse, content: Buffer, etag: string): boolean {
  return status === 200 && headers['etag'] === etag && body.equals(content)
}
