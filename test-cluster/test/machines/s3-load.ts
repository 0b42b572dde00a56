// S3 requests of every kind to a cluster whose daemons are being restarted, and a record of what they must leave behind.
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import type { HttpRequest } from '../../src/cluster/cluster-client.js'
import { until } from '../../src/helpers/until.js'

const roundsMsMax = 300_000
/** An unbounded rate would take the CPU from the daemons that are starting. */
const roundMsMin = 500
const firstPart = 'p'.repeat(5 * 2 ** 20)

type Sent = Pick<HttpRequest, 'body' | 'headers'>

interface Reply {
  /** 0 if there was no response. */
  readonly status: number
  readonly etag: string
  readonly text: string
}

export interface LoadClient {
  once(through: number, line: string, sent?: Sent): Promise<Reply>
  ask(through: number, line: string, sent?: Sent): Promise<Reply & { readonly tries: number }>
}

/** Writes of every kind to the bucket `old`. No key is written again after its round. */
export class Load {
  /** What each key must hold. Undefined: it was deleted. */
  readonly expected = new Map<string, string | undefined>()
  rounds = 0
  readonly #client: LoadClient

  constructor(client: LoadClient) {
    this.#client = client
  }

  /** Runs `work` while rounds follow each other. `moreRounds` resolves after three further rounds, and rejects if one fails. */
  async during(work: (moreRounds: () => Promise<void>) => Promise<void>): Promise<void> {
    let isLoading = true
    const loading = (async () => {
      while (isLoading) await Promise.all([this.round(), sleep(roundMsMin)])
    })()
    // A failure is reported by the next call of moreRounds(), or at the end.
    loading.catch(() => undefined)
    try {
      await work(() => {
        const wanted = this.rounds + 3
        const hasContinued = () => !isLoading || this.rounds >= wanted
        return Promise.race([loading, until(hasContinued, 'the load continues', roundsMsMax)])
      })
    } finally {
      isLoading = false
      await loading
    }
  }

  async round(): Promise<void> {
    const [one, other] = this.rounds % 2 === 0 ? [1, 2] : [2, 1]
    const key = (kind: string) => `/old/${kind}-${this.rounds}`
    await Promise.all([
      this.#overwriteAndDelete(key('plain'), key('deleted'), one, other),
      this.#race(key('raced')),
      this.#uploadParts(key('parts'), one, other),
    ])
    this.rounds++
  }

  async #overwriteAndDelete(key: string, deleted: string, one: number, other: number): Promise<void> {
    const client = this.#client
    const { etag } = await client.ask(one, `PUT ${key}`, { body: 'first' })
    const body = key.repeat(this.rounds % 3 === 0 ? 100_000 : 1)
    const { status, tries } = await client.ask(other, `PUT ${key}`, { body, headers: { 'if-match': etag } })
    // A repeated request fails its condition if the first try was stored. verify() checks that it was.
    if (tries === 1 || status !== 412) expect(status).toBe(200)
    this.expected.set(key, body)
    expect((await client.ask(one, `PUT ${deleted}`, { body: 'x' })).status).toBe(200)
    expect((await client.ask(other, `DELETE ${deleted}`)).status).toBe(204)
    this.expected.set(deleted, undefined)
  }

  async #race(key: string): Promise<void> {
    const put = (through: number) =>
      this.#client.once(through, `PUT ${key}`, { body: `by ${through}`, headers: { 'if-none-match': '*' } })
    const responses = await Promise.all([put(1), put(2)])
    const winners = [1, 2].filter((through) => responses[through - 1]?.status === 200)
    expect(winners.length, key).toBeLessThan(2)
    if (winners.length === 1) this.expected.set(key, `by ${winners[0]}`)
  }

  /** The steps alternate between the coordinators, which may run different versions. */
  async #uploadParts(key: string, one: number, other: number): Promise<void> {
    const client = this.#client
    const [, uploadId] = /<UploadId>(\w+)</.exec((await client.ask(one, `POST ${key}?uploads`)).text) ?? []
    const texts = this.rounds % 4 < 2 ? [key] : [firstPart, key]
    let parts = ''
    for (const [at, body] of texts.entries()) {
      const line = `PUT ${key}?partNumber=${at + 1}&uploadId=${uploadId}`
      const { etag } = await client.ask(at === 0 ? other : one, line, { body })
      parts += `<Part><PartNumber>${at + 1}</PartNumber><ETag>${etag}</ETag></Part>`
    }
    const body = `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`
    const completed = await client.ask(one, `POST ${key}?uploadId=${uploadId}`, { body })
    expect(completed.text).toContain('<CompleteMultipartUploadResult')
    this.expected.set(key, texts.join(''))
  }

  async verify(through: number): Promise<void> {
    for (const [key, body] of this.expected) {
      const { status, text } = await this.#client.ask(through, `GET ${key}`)
      expect([key, status, body === undefined || text === body]).toEqual([
        key,
        body === undefined ? 404 : 200,
        true,
      ])
    }
  }
}
