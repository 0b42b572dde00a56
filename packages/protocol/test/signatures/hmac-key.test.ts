import { createHmac } from 'node:crypto'
import { expect, it } from 'vitest'
import { HmacKey } from '../../src/index.js'

it.each(['sha256', 'sha512'] as const)(
  'signs as createHmac(%s), with keys and texts around each limit',
  (algorithm) => {
    for (const keyBytes of [0, 1, 63, 64, 65, 127, 128, 129, 1_000]) {
      const bytes = Buffer.alloc(keyBytes, `key of ${keyBytes} bytes`)
      const key = new HmacKey(algorithm, bytes)
      // A short text follows a long one, because the key reuses its buffer.
      for (const text of [
        'x'.repeat(448),
        '',
        'é'.repeat(224),
        'é'.repeat(225),
        '\ud800',
        'y'.repeat(100_000),
        'z',
      ])
        expect(key.sign(text)).toBe(createHmac(algorithm, bytes).update(text).digest('hex'))
    }
  },
)
