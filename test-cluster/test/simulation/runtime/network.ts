// Connections between simulated processes. As in TCP, the messages of one connection keep their order, and a lost one ends it.
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { scheduler, type SimulatedProcess } from './scheduler.js'

/**
 * `cut` holds messages back until the rule ends, and `refuse` rejects them at once. `lose` ends the connection of a share of the
 * messages, and `delay` adds up to so many milliseconds to each.
 */
export interface LinkRule {
  readonly effect: 'cut' | 'refuse' | 'lose' | 'delay'
  readonly amount: number
  readonly applies: (from: string, to: string) => boolean
}

interface Listener {
  readonly process: SimulatedProcess
  readonly accept: (end: ConnectionEnd) => void
}

const latencyMs = { least: 0.1, most: 1 }
/** After a cut, TCP sends again within this time. */
export const retransmitMsMax = 200

/** The network of the seed that is playing. */
export let network: Network

export class Network {
  readonly rules = new Set<LinkRule>()
  readonly listeners = new Map<string, Listener>()
  /** The ends whose messages a cut holds back. */
  readonly blocked = new Set<ConnectionEnd>()
  readonly #randoms = new Map<string, SeededRandom>()

  constructor() {
    network = this
  }

  /** The current process accepts connections under its name. `accept` must only set the callbacks of the end. */
  listen(accept: Listener['accept']): void {
    const process = scheduler.current
    this.listeners.set(process.name, { process, accept })
    process.onKill.add(() => this.listeners.delete(process.name))
  }

  /** Returns the function that removes the rule. */
  addRule(rule: LinkRule): () => void {
    this.rules.add(rule)
    return () => {
      this.rules.delete(rule)
      for (const end of [...this.blocked]) end.flush(retransmitMsMax)
    }
  }

  randomOf(from: string, to: string): SeededRandom {
    const link = `${from} to ${to}`
    const random = this.#randoms.get(link) ?? scheduler.randomFor(link)
    this.#randoms.set(link, random)
    return random
  }
}

const closing = Symbol('closing')

export class ConnectionEnd<Message = unknown> {
  readonly peerName: string
  /** Not called after close(). */
  onClose: (error: Error) => void = () => undefined
  readonly #process: SimulatedProcess
  readonly #unsent: unknown[] = []
  readonly #closeOnKill = () => this.close()
  #peer: ConnectionEnd | undefined
  #lastArrivalMs = 0
  #isClosed = false

  /** The connection is made with the first message. */
  constructor(peerName: string, process = scheduler.current) {
    this.peerName = peerName
    this.#process = process
    process.onKill.add(this.#closeOnKill)
  }

  /** The owner replaces it. */
  onMessage(_message: Message): void {}

  send(message: unknown): void {
    if (this.#isClosed) return
    this.#unsent.push(message)
    this.flush(0)
  }

  /** What was sent before still arrives. */
  close(): void {
    this.send(closing)
    this.#end()
  }

  flush(waitMsMax: number): void {
    const [from, to] = [this.#process.name, this.peerName]
    const rules = [...network.rules].filter(({ applies }) => applies(from, to))
    if (rules.some(({ effect }) => effect === 'cut')) return void network.blocked.add(this)
    network.blocked.delete(this)
    const random = network.randomOf(from, to)
    for (const message of this.#unsent.splice(0)) {
      let afterMs = latencyMs.least + random.next() * (latencyMs.most - latencyMs.least + waitMsMax)
      const delayMs = Math.max(0, ...rules.map(({ effect, amount }) => (effect === 'delay' ? amount : 0)))
      afterMs = Math.max(afterMs + ((1 + random.next()) * delayMs) / 2, this.#lastArrivalMs - scheduler.nowMs)
      this.#lastArrivalMs = scheduler.nowMs + afterMs
      const isNew = this.#peer === undefined
      const isRefused = rules.some(({ effect }) => effect === 'refuse')
      const peer = this.#peer ?? (isRefused || message === closing ? undefined : this.#connect())
      const isLost = rules.some(({ effect, amount }) => effect === 'lose' && random.chance(amount))
      if (peer === undefined || isRefused || isLost) {
        this.#fail(isNew && !isLost ? 'ECONNREFUSED' : 'ECONNRESET', 2 * afterMs)
        if (peer !== undefined) peer.#fail('ECONNRESET', afterMs)
        // Nothing overtakes the lost message.
        return this.#breakOff()
      }
      if (message === closing) peer.#fail('ECONNRESET', afterMs)
      else peer.#process.run(() => peer.#isClosed || peer.onMessage(message), afterMs)
    }
  }

  #connect(): ConnectionEnd | undefined {
    const listener = network.listeners.get(this.peerName)
    if (listener === undefined) return undefined
    const peer = new ConnectionEnd(this.#process.name, listener.process)
    peer.#peer = this
    listener.accept(peer)
    return (this.#peer = peer)
  }

  #breakOff(): void {
    this.send = () => undefined
  }

  #fail(code: string, afterMs: number): void {
    if (this.#isClosed) return
    this.#process.run(() => {
      if (this.#isClosed) return
      this.#end()
      // The stack of a new error would cost a twentieth of a seed's time.
      this.onClose(Object.assign(Object.create(Error.prototype) as Error, { message: code, code }))
    }, afterMs)
  }

  #end(): void {
    this.#isClosed = true
    this.#process.onKill.delete(this.#closeOnKill)
  }
}
