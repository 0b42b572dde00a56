// Opens the port of a listener, with the limits for connections. A connection begins in the fast lane if there is one.
import { CountedListener, type LaneConnections, type RequestRules } from '@backpack/http-server'
import { urlOf } from '@backpack/protocol'
import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import type { CoordinatorParts } from '../parts.js'

export interface ListenOptions {
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** False sends every request through node:http, so that the two lanes can be compared. */
  readonly fastLane?: boolean
}

export interface Listening {
  /** `http://host:port/` */
  readonly url: string
  readonly port: number
  /** Stops accepting, waits for requests under way (at most drainMs), closes the rest. Idempotent. */
  drain(): Promise<void>
}

export interface PortOptions extends Pick<ListenOptions, 'host' | 'port'> {
  readonly server: Server
  readonly rules: RequestRules
  readonly lane: Pick<LaneConnections, 'accept' | 'isIdle' | 'drain' | 'close'> | undefined
  /** Called when the drain begins. */
  readonly onDrain: () => void
  /** Called when the last connection has ended. */
  readonly close: () => Promise<void> | void
}

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function openPort(
  { limits, log, served }: CoordinatorParts,
  { host, port, server, rules, lane, onDrain, close }: PortOptions,
): Promise<Listening> {
  const listener = new CountedListener(server, {
    limits,
    log,
    onRefused: () => served.connectionsRefused++,
    rules: {
      watch: (watched) => rules.watch(watched),
      isIdle: (socket) => (lane?.isIdle(socket) ?? true) && rules.isIdle(socket),
    },
  })
  served.listeners.add(listener)
  let draining: Promise<void> | undefined

  async function end(): Promise<void> {
    onDrain()
    lane?.drain()
    await listener.drain()
    served.listeners.delete(listener)
    lane?.close()
    await close()
  }

  try {
    const enter = lane && ((accepted: Socket) => lane.accept(accepted))
    const taken = await listener.listen({ host, port, ...(enter && { enter, paused: true }) })
    return { url: `${urlOf({ host, port: taken })}/`, port: taken, drain: () => (draining ??= end()) }
  } catch (error) {
    await end()
    throw error
  }
}
