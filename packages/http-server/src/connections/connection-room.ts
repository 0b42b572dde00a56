// How many connections the listeners of this process can hold together without using up its file descriptors. A process without
// descriptors cannot even respond to a health check.
import { countDescriptors, descriptorLimit } from '@backpack/system'

/** A busy connection may need a spool file or a connection to a store. So half of the descriptors are left to those, up to this many. */
const workingMax = 2_048
/** However many are open for other purposes, this many stay free: for health checks beyond the limit, workers and new volumes. */
const freeMin = 64
/** The descriptors are counted at most once a second, and less often if there are many connections. */
const recount = { msMin: 1_000, msPerConnection: 0.5 }

export interface DescriptorUse {
  readonly limit: number
  /** Open for anything other than the connections, such as volumes or the files of a program that embeds the server. */
  readonly others: number
}

export function roomFor({ limit, others }: DescriptorUse): number {
  return Math.max(0, Math.floor(limit - Math.max(Math.min(limit / 2, workingMax), others + freeMin)))
}

class ConnectionRoom {
  /** The connections that have a slot, at all listeners. */
  connections = 0
  #limit: number | undefined
  #room = Number.POSITIVE_INFINITY
  #countAtMs = 0

  get descriptorLimit(): number {
    return this.#limit ?? Number.POSITIVE_INFINITY
  }

  get size(): number {
    const nowMs = performance.now()
    if (nowMs < this.#countAtMs) return this.#room
    // Only on Linux is it cheap to read, and can be changed from outside.
    if (this.#limit === undefined || process.platform === 'linux')
      this.#limit = descriptorLimit() ?? this.#limit
    const limit = this.descriptorLimit
    const open = Number.isFinite(limit) ? countDescriptors() : 0
    this.#room = Number.isFinite(open) ? roomFor({ limit, others: open - this.connections }) : 0
    this.#countAtMs = nowMs + Math.max(recount.msMin, this.connections * recount.msPerConnection)
    return this.#room
  }
}

/** The descriptors belong to the process, so its listeners share this. */
export const connectionRoom = new ConnectionRoom()
