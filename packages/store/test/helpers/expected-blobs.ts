// What a store may return after a crash: for each name the newest acknowledged operation, or one that was in flight
// when the crash came and whose version is higher. Nothing else.
import type { Store } from '../../src/index.js'

/** An operation on a name; a delete has no data. */
export interface Attempt {
  readonly data: Buffer | undefined
  /** Set when it was acknowledged. */
  version?: bigint
}

/** What a store returns for a name: a blob, a tombstone, or not found. */
export interface Observed {
  readonly state: 'blob' | 'deleted' | 'missing'
  readonly version: bigint | undefined
  readonly data: Buffer | undefined
}

const missing: Observed = { state: 'missing', version: undefined, data: undefined }

export class ExpectedBlobs {
  readonly #acknowledged = new Map<string, Attempt>()
  readonly #underWay = new Map<string, Set<Attempt>>()
  readonly #forgetsDeletions: boolean

  /** With `forgetsDeletions`, a deleted name may look like one that never existed. */
  constructor({ forgetsDeletions = false }: { readonly forgetsDeletions?: boolean } = {}) {
    this.#forgetsDeletions = forgetsDeletions
  }

  begin(name: string, data: Buffer | undefined): Attempt {
    const attempt: Attempt = { data }
    const others = this.#underWay.get(name)
    if (others === undefined) this.#underWay.set(name, new Set([attempt]))
    else others.add(attempt)
    return attempt
  }

  acknowledge(name: string, attempt: Attempt, version: bigint): void {
    this.#underWay.get(name)?.delete(attempt)
    attempt.version = version
    const newest = this.#acknowledged.get(name)?.version
    if (newest === undefined || version > newest) this.#acknowledged.set(name, attempt)
  }

  /** It changed nothing, as a delete of a name that was not there. */
  drop(name: string, attempt: Attempt): void {
    this.#underWay.get(name)?.delete(attempt)
  }

  names(): string[] {
    return [...new Set([...this.#acknowledged.keys(), ...this.#underWay.keys()])]
  }

  /** What is wrong with a response; undefined when it is allowed. */
  problemWith(name: string, observed: Observed): string | undefined {
    const newest = this.#acknowledged.get(name)
    const underWay = [...(this.#underWay.get(name) ?? [])]
    if (newest?.version === undefined) {
      if (observed.state === 'missing') return undefined
    } else {
      if (observed.version === undefined) {
        const isForgotten = this.#forgetsDeletions && newest.data === undefined
        return isForgotten ? undefined : `${name}: acknowledged, now missing`
      }
      if (observed.version < newest.version) return `${name}: an older version came back`
      if (observed.version === newest.version) {
        return isResultOf(newest, observed) ? undefined : `${name}: not what was acknowledged`
      }
    }
    const allowed = underWay.some((attempt) => isResultOf(attempt, observed))
    return allowed ? undefined : `${name}: ${observed.state} with bytes that nobody put`
  }

  /** From now on what was observed is what is expected: a crash decided about everything that was in flight. */
  settle(observed: ReadonlyMap<string, Observed>): void {
    this.#underWay.clear()
    this.#acknowledged.clear()
    for (const [name, { version, data }] of observed) {
      if (version !== undefined) this.#acknowledged.set(name, { data, version })
    }
  }
}

function isResultOf(attempt: Attempt, { state, data }: Observed): boolean {
  if (attempt.data === undefined) return state === 'deleted'
  return state === 'blob' && data !== undefined && data.equals(attempt.data)
}

/** Reads every name from the store, data included. A damaged blob throws. */
export async function observe(store: Store, names: readonly string[]): Promise<Map<string, Observed>> {
  const observed = await Promise.all(
    names.map(async (name) => [name, await observeOne(store, name)] as const),
  )
  return new Map(observed)
}

async function observeOne(store: Store, name: string): Promise<Observed> {
  const blob = await store.openBlob(name)
  if (blob === undefined) return missing
  const { version } = blob.info
  if (blob.deleted) return { state: 'deleted', version, data: undefined }
  const chunks: Buffer[] = []
  for await (const chunk of blob.read()) chunks.push(chunk)
  return { state: 'blob', version, data: Buffer.concat(chunks) }
}

/**
 * Wrong responses, and listed names that do not exist; empty when all is well. From then on, the responses must not change.
 */
export async function problemsOf(store: Store, expected: ExpectedBlobs, when: string): Promise<string[]> {
  const observed = await observe(store, expected.names())
  // What a compaction moves meanwhile may be listed twice.
  const listed = new Set<string>()
  for await (const { info } of store.scan({ withData: false })) listed.add(info.name)
  const problems = [...observed].flatMap(([name, seen]) => expected.problemWith(name, seen) ?? [])
  const live = [...observed].filter(([, { state }]) => state === 'blob').map(([name]) => name)
  if ([...listed].sort().join() !== live.sort().join())
    problems.push(`the scan lists ${[...listed].join()} instead of ${live.join()}`)
  expected.settle(observed)
  return problems.map((problem) => `${when}: ${problem}`)
}

/** A buffer, or the same bytes as a stream of unknown length. Such a stream of more than 1 MiB goes through a file. */
export function sourceOf(data: Buffer, isStream: boolean): Buffer | AsyncIterable<Buffer> {
  return isStream && data.length > 0 ? inOnePart(data) : data
}

async function* inOnePart(data: Buffer): AsyncGenerator<Buffer> {
  yield data
}
