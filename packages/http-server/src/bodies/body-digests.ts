// The digests that a client gives for its body: Content-Digest and Repr-Digest (RFC 9530), and their forerunners Digest and
// Content-MD5. A body that does not match them was corrupted in transit.
import { createHash, type Hash } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'

type Algorithm = 'md5' | 'sha256' | 'sha512'

interface Digest {
  readonly algorithm: Algorithm
  readonly value: Buffer
}

const algorithms: ReadonlyMap<string, Algorithm> = new Map<string, Algorithm>([
  ['md5', 'md5'],
  ['sha-256', 'sha256'],
  ['sha-512', 'sha512'],
])
const digestBytes = { md5: 16, sha256: 32, sha512: 64 } as const satisfies Record<Algorithm, number>

export const digestHeaders = ['content-digest', 'repr-digest', 'digest', 'content-md5'] as const

/** Parses one of the headers above. Undefined if it has nothing that can be checked. Other algorithms in the list do not matter. */
export function digestsIn(name: string, value: string): readonly Digest[] | undefined {
  const digests: Digest[] = []
  for (const member of name === 'content-md5' ? [`md5=${value}`] : value.split(',')) {
    const [, label = '', text = ''] = /^\s*([\w-]+)=:?([^:;]*)/.exec(member) ?? []
    const algorithm = algorithms.get(label.toLowerCase())
    if (algorithm === undefined) continue
    const digest = Buffer.from(text, 'base64')
    if (digest.length !== digestBytes[algorithm]) return undefined
    digests.push({ algorithm, value: digest })
  }
  return digests.length === 0 ? undefined : digests
}

/** Compares a body with its digests. */
export class DigestCheck {
  readonly #digests: readonly Digest[]
  readonly #hashes = new Map<Algorithm, Hash>()

  private constructor(digests: readonly Digest[]) {
    this.#digests = digests
    for (const { algorithm } of digests) this.#hashes.set(algorithm, createHash(algorithm))
  }

  /** Undefined if the client gave no digest. Most give none. */
  static of(headers: IncomingHttpHeaders): DigestCheck | undefined {
    let digests: Digest[] | undefined
    for (const name of digestHeaders) {
      const value = headers[name]
      if (value !== undefined) digests = [...(digests ?? []), ...(digestsIn(name, String(value)) ?? [])]
    }
    return digests === undefined ? undefined : new DigestCheck(digests)
  }

  add(bytes: Uint8Array): void {
    for (const hash of this.#hashes.values()) hash.update(bytes)
  }

  /** Call it once, after the last bytes. */
  fits(): boolean {
    const found = new Map([...this.#hashes].map(([algorithm, hash]) => [algorithm, hash.digest()]))
    return this.#digests.every(({ algorithm, value }) => found.get(algorithm)?.equals(value) === true)
  }
}
