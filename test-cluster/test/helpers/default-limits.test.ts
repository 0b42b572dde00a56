import { expect, test } from 'vitest'
import { TestServer } from '../../src/helpers/test-server.js'

test('a server in a stage with long deadlines takes its limits from the preload', async () => {
  const server = await new TestServer({ env: { TEST_DEFAULT_LIMITS: '{"headerBytesMax":1024}' } }).start()
  await server.untilReady()
  expect((await server.request('cat')).status).toBe(404)
  expect((await server.request('cat', { headers: { padding: 'x'.repeat(2_000) } })).status).toBe(431)
})
