// The writes of a scanned bucket, and what the guarantees of a scan make of them. Times are the ticks of a counter.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import type { TestServer } from '@backpack/test-cluster/test-server'

const mebibyte = 1024 * 1024
const partBytes = 5 * mebibyte

export interface Write {
  readonly key: string
  readonly sentAt: number
  /** Undefined for a delete. */
  readonly sizeBytes: number | undefined
  /** Infinite unless it was acknowledged. Such a write may or may not have happened. */
  ackedAt: number
}

export type WriteKind = 'tiny' | 'small' | 'large' | 'parts' | 'huge' | 'delete'

export function bodyOf({ key, sentAt, sizeBytes = 0 }: Write): Buffer {
  return Buffer.alloc(sizeBytes, `${key} at ${sentAt};`)
}

export class History {
  readonly writes = new Map<string, Write[]>()
  readonly #server: TestServer
  readonly #random: SeededRandom
  #now = 0

  constructor(server: TestServer, random: SeededRandom) {
    this.#server = server
    this.#random = random
  }

  tick(): number {
    return ++this.#now
  }

  /** The writes of one key must not overlap. Returns whether it was acknowledged. */
  async write(key: string, kind: WriteKind): Promise<boolean> {
    const random = this.#random
    const sizeBytes = {
      tiny: random.between(0, 600),
      small: random.between(1, 120_000),
      large: mebibyte + random.between(-2, 500_000),
      parts: random.pick([1, 1, partBytes]) + random.between(0, 90_000),
      huge: 16 * mebibyte + random.between(1, 1_000),
      delete: undefined,
    }[kind]
    const write = { key, sentAt: this.tick(), sizeBytes, ackedAt: Number.POSITIVE_INFINITY }
    this.writes.set(key, [...(this.writes.get(key) ?? []), write])
    const isAcked = await this.#send(write, kind === 'parts' || (kind === 'huge' && random.chance(0.5))).then(
      () => true,
      () => false,
    )
    if (isAcked) write.ackedAt = this.tick()
    return isAcked
  }

  /** The writes that a request may see if it begins at this time. */
  possibleSince(key: string, at: number): Write[] {
    const writes = this.writes.get(key) ?? []
    const settled = writes.findLastIndex(({ ackedAt }) => ackedAt < at)
    return writes.slice(Math.max(0, settled))
  }

  /** Whether the key has had one object ever since. */
  isUnchangedSince(key: string, at: number): boolean {
    const last = this.writes.get(key)?.at(-1)
    return last?.sizeBytes !== undefined && last.ackedAt < at
  }

  async #send(write: Write, isMultipart: boolean): Promise<void> {
    const request = async (method: string, query: string, init?: RequestInit) => {
      const response = await fetch(`${this.#server.url}/photos/${encodeURI(write.key)}${query}`, {
        method,
        ...init,
      })
      const text = await response.text()
      if (!response.ok || text.includes('<Error>')) throw new Error(text)
      return { text, etag: response.headers.get('etag') }
    }
    if (write.sizeBytes === undefined) return void (await request('DELETE', ''))
    const [body, headers] = [bodyOf(write), { 'x-amz-meta-at': `${write.sentAt}` }]
    if (!isMultipart) return void (await request('PUT', '', { body, headers }))
    const id = /<UploadId>(\w+)/.exec((await request('POST', '?uploads', { headers })).text)?.[1]
    let list = ''
    for (let number = 1, at = 0; at < body.length; number++) {
      const part = body.subarray(at, (at += partBytes))
      const { etag } = await request('PUT', `?partNumber=${number}&uploadId=${id}`, { body: part })
      list += `<Part><PartNumber>${number}</PartNumber><ETag>${etag}</ETag></Part>`
    }
    await request('POST', `?uploadId=${id}`, {
      body: `<CompleteMultipartUpload>${list}</CompleteMultipartUpload>`,
    })
  }
}
