// Nothing here opens a connection.
import { expect, onTestFinished, test, vi } from 'vitest'
import { listsAddress } from '../../src/cli/lists-address.js'
import { proxyFor } from '../../src/cli/remote-arguments.js'

test.each([
  ['.example, 127.0.0.0/8', '127.1.2.3:9000', true],
  ['::/127', '[::1]', true],
  ['[::1]/128', '[::1]', true],
  ['127.0.0.0/16', '127.1.2.3', false],
  ['127.0.0.0/8', 'localhost', false],
  ['::/0,127.0.0.1/,127/8,/8,127.0.0.1/-1', '127.0.0.1', false],
])('with no_proxy=%s, %s is reached directly: %s', async (noProxy, host, isDirect) => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('http_proxy', '127.0.0.1:3128')
  vi.stubEnv('no_proxy', noProxy)
  expect((await proxyFor(new URL(`http://${host}`))) === undefined).toBe(isDirect)
})

test('for every length of prefix, exactly the bits of the prefix count', () => {
  for (let bits = 0; bits <= 40; bits++)
    for (let flipped = 0; flipped < 24; flipped++) {
      const url = new URL(`http://${0x7f000000 + 2 ** flipped}`)
      expect(listsAddress(`127.0.0.0/${bits}`, url), `${url.host}/${bits}`).toBe(bits < 32 - flipped)
    }
})
