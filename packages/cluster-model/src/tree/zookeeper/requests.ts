// Runs requests within a deadline, and repeats them after a lost connection. It is then unknown whether a change was made. So
// each kind of change finds out from the state of the node, or reports that it does not know.
import { sleep, within } from '@backpack/system'
import { ClusterError, codeOf } from '@backpack/protocol'
import { operationMs, treeErrors } from '../tree-rules.js'
import {
  type CreateOptions,
  type ZooKeeperClient,
  type ZooKeeperNode,
  type ZooKeeperResponse,
  errorOf,
} from './client.js'
import type { ZooKeeperLink } from './link.js'

/** The wait after a lost request. The client reports the request before it reports the lost connection. */
const retryMs = 20

/** What an attempt gets: the client, whether an earlier attempt was lost, and whether the deadline has passed. */
export interface Attempt {
  readonly client: ZooKeeperClient
  readonly wasLost: boolean
  isPastDeadline(): boolean
}

export class ZooKeeperRequests {
  readonly #link: ZooKeeperLink
  /** Ephemeral nodes whose creation took too long, so that the caller got an error. By path: the session's id. */
  readonly #unconfirmed = new Map<string, string>()

  constructor(link: ZooKeeperLink) {
    this.#link = link
  }

  async get(path: string): Promise<(ZooKeeperNode & { readonly own: boolean }) | undefined> {
    return this.#run(path, async ({ client }) => {
      const response = await client.get(path)
      if (response.outcome === 'missing') return done(undefined)
      const node = response.value
      if (node === undefined) return failed(response)
      // A node whose creation is unconfirmed will soon be removed.
      const own = node.stat.ephemeralOwner === client.sessionId && !this.#unconfirmed.has(path)
      return done({ ...node, own })
    })
  }

  async children(path: string): Promise<string[] | undefined> {
    return this.#run(path, async ({ client }) => {
      const response = await client.children(path)
      if (response.outcome === 'missing') return done(undefined)
      return response.value === undefined ? failed(response) : done([...response.value.names])
    })
  }

  async set(path: string, data: Buffer, version: number): Promise<number> {
    return this.#run(path, async ({ client, wasLost }) => {
      const response = await client.set(path, data, version)
      if (response.value !== undefined) return done(response.value.version)
      if (response.outcome !== 'mismatch' || !wasLost) return failed(response)
      const node = await client.get(path)
      if (node.value === undefined) return failed(node)
      const { stat, data: present } = node.value
      if (stat.version === version + 1) return present.equals(data) ? done(stat.version) : failed(response)
      // The next version may have been ours, with somebody else's after it.
      if (stat.version > version + 1) throw unknown(path)
      return failed(response)
    })
  }

  async setAcl(path: string, admits: readonly string[]): Promise<void> {
    return this.#run(path, ({ client }) => client.setAcl(path, admits))
  }

  async create(path: string, data: Buffer, { ephemeral, admits }: CreateOptions): Promise<void> {
    let last: Promise<ZooKeeperResponse<void>> | undefined
    let session = ''
    try {
      await this.#run(path, async ({ client, wasLost, isPastDeadline }) => {
        await this.#removeUnconfirmed(client, path)
        if (isPastDeadline()) return failed(lostResponse)
        session = client.sessionId
        last = client.create(path, data, { ephemeral, admits })
        const response = await last
        if (response.outcome !== 'exists' || !wasLost) return response
        const node = await client.get(path)
        if (node.value === undefined) return failed(node)
        const { stat, data: present } = node.value
        if (stat.ephemeralOwner !== (ephemeral ? client.sessionId : '0')) return response
        if (stat.version > 0 && !ephemeral) throw unknown(path)
        return present.equals(data) ? done(undefined) : response
      })
    } catch (error) {
      const unknownToCaller = codeOf(error) === 'TREE_AWAY'
      if (ephemeral && unknownToCaller && last !== undefined) {
        this.#unconfirmed.set(path, session)
        void last.then(() => this.removeUnconfirmedNodes())
      }
      throw error
    }
  }

  /** Removes the current node, never one that is created after it. */
  async remove(path: string, version?: number): Promise<void> {
    let made: number | undefined
    return this.#run(path, async ({ client, wasLost, isPastDeadline }) => {
      const node = await client.exists(path)
      if (node.outcome === 'missing' && made !== undefined && wasLost) return done(undefined)
      if (node.value === undefined) return failed(node)
      const { czxid, ephemeralOwner } = node.value
      made ??= czxid
      if (wasLost && czxid !== made) return done(undefined)
      // The node belongs to a lost session and ends with it. Somebody may then make another one at once.
      if (wasLost && ephemeralOwner !== '0' && ephemeralOwner !== client.sessionId) return done(undefined)
      if (isPastDeadline()) return failed(lostResponse)
      return client.delete(path, version)
    })
  }

  /** Call this when the connection is back. Never throws. */
  removeUnconfirmedNodes(): void {
    for (const path of this.#unconfirmed.keys()) {
      this.#link.client(performance.now() + operationMs).then(
        (client) => this.#removeUnconfirmed(client, path),
        () => undefined,
      )
    }
  }

  /** Removes the node of an abandoned create request, unless it ended with its session or was never made. */
  async #removeUnconfirmed(client: ZooKeeperClient, path: string): Promise<void> {
    const session = this.#unconfirmed.get(path)
    if (session === undefined) return
    if (session === client.sessionId) {
      const node = await client.exists(path)
      if (node.outcome === 'lost') return
      if (node.value?.ephemeralOwner === session) {
        const { outcome } = await client.delete(path, node.value.version)
        if (outcome === 'lost') return
      }
    }
    this.#unconfirmed.delete(path)
  }

  async #run<Value>(
    path: string,
    attempt: (given: Attempt) => Promise<ZooKeeperResponse<Value>>,
  ): Promise<Value> {
    const deadlineMs = performance.now() + operationMs
    const isPastDeadline = () => performance.now() >= deadlineMs
    let wasLost = false
    while (true) {
      const client = await this.#link.client(deadlineMs)
      const response = await within(
        Math.max(0, deadlineMs - performance.now()),
        attempt({ client, wasLost, isPastDeadline }),
      )
      if (response === undefined || (response.outcome === 'lost' && isPastDeadline())) {
        if (this.#link.state === 'closed') throw treeErrors.closed()
        const message = `ZooKeeper did not respond within ${operationMs} ms; a change may or may not have been applied`
        throw new ClusterError('TREE_AWAY', message, { path })
      }
      if (response.outcome === 'done') return response.value as Value
      if (response.outcome !== 'lost') throw errorOf(response, path)
      wasLost = true
      await sleep(retryMs)
    }
  }
}

const lostResponse: ZooKeeperResponse<undefined> = { outcome: 'lost', code: -4, value: undefined }

function done<Value>(value: Value): ZooKeeperResponse<Value> {
  return { outcome: 'done', code: 0, value }
}

/** The same response without its value. */
function failed({ outcome, code }: ZooKeeperResponse<unknown>): ZooKeeperResponse<never> {
  return { outcome, code, value: undefined }
}

function unknown(path: string): ClusterError {
  const message = `The connection to ZooKeeper was lost during a request; ${path} may or may not have been changed`
  return new ClusterError('TREE_AWAY', message, { path })
}
