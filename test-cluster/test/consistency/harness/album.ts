// Requests on ever new keys, as an application sends them. The few keys of workload.ts are soon overwritten, which hides a lost write,
// and their many failed deletes can explain any 404. A key of the album has few writes, and is read again at the end.
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { until } from '../../../src/helpers/until.js'
import { atOnce } from '../../helpers/at-once.js'
import type { Client, Workload } from './workload.js'

/** An upload that was acknowledged at `atMs` on the system clock. */
export interface Upload {
  readonly key: string
  readonly value: string
  readonly atMs: number
}

/** Requests go to this many of the newest keys, which an outdated copy is most likely to lack. */
const recentCount = 30

export class Album {
  readonly #workload: Workload
  readonly #random: SeededRandom
  /** Clients may change these. */
  readonly #open: string[] = []
  readonly #all: string[] = []
  /** Clients only read these. */
  readonly #reserved: Upload[] = []

  constructor(workload: Workload, random: SeededRandom) {
    this.#workload = workload
    this.#random = random
  }

  /** Sends a random request. */
  async step(client: Client): Promise<void> {
    const [workload, random] = [this.#workload, this.#random]
    const recent = (keys: string[]) => random.pick(keys.slice(-recentCount))
    const draw = random.between(1, 100)
    if (draw <= 25 || this.#open.length === 0) await this.#upload(client)
    else if (draw <= 31) await workload.delete(client, recent(this.#open), 'none')
    else if (draw <= 36) await workload.put(client, recent(this.#open), 'none')
    else if (draw <= 43) await workload.put(client, recent(this.#open), 'absent')
    else await workload.read(client, recent(this.#all))
  }

  /** The newest upload before `beforeMs` to a key that only the caller will change. */
  takeUpload(beforeMs: number): Upload | undefined {
    const at = this.#reserved.findLastIndex(({ atMs }) => atMs < beforeMs)
    return at < 0 ? undefined : this.#reserved.splice(at, 1)[0]
  }

  /** Adds a successful read of every key to the history. */
  async readAll(client: Client): Promise<void> {
    await atOnce(8, this.#all, (key) =>
      until(async () => (await this.#workload.read(client, key)) !== undefined, `${key} is read`),
    )
  }

  async #upload(client: Client): Promise<void> {
    const value = this.#workload.nextId()
    const key = `album-${value}`
    if (!(await this.#workload.put(client, key, 'none', value))) return
    this.#all.push(key)
    if (this.#random.chance(0.2)) this.#reserved.push({ key, value, atMs: Date.now() })
    else this.#open.push(key)
  }
}
