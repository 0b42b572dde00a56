// Tells a proxy that the port is about to close. A proxy takes a closed port for a dead machine, and ends the requests in progress.
import type { Listener } from '@backpack/http-server'
import { pollUntil, sleep } from '@backpack/system'

/** Long enough for a proxy that checks every second. */
const noticeMs = 2_000
const pollEveryMs = 100

/** To HAProxy, 404 means that a server gets no new requests, but is not down. */
const wantsNotice = /[?&]stopping=404(?:&|$)/

export class StopNotice {
  readonly #waitMsMax: number
  /** Without a proxy that reacts to the notice, requests would keep coming, and the wait would be in vain. */
  #isWanted = false
  #isStopping = false

  constructor(waitMsMax: number) {
    this.#waitMsMax = waitMsMax
  }

  get isStopping(): boolean {
    return this.#isStopping
  }

  /** Call it with the target of each readiness check. Returns the status that this check gets during a stop. */
  noteCheck(target: string): 404 | 503 {
    if (!wantsNotice.test(target)) return 503
    this.#isWanted = true
    return 404
  }

  /**
   * Undefined if no proxy has asked for a notice. It waits for connections and not for requests, because a response that is complete here
   * can still be in the socket buffers, from which the proxy passes it to a slow client.
   */
  waitForProxies(listener: Pick<Listener, 'connections'>): Promise<void> | undefined {
    if (!this.#isWanted) return undefined
    this.#isStopping = true
    return sleep(Math.min(noticeMs, this.#waitMsMax)).then(async () => {
      const withinMs = this.#waitMsMax - noticeMs
      await pollUntil(() => listener.connections === 0, { everyMs: pollEveryMs, withinMs })
    })
  }
}
