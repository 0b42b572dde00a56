import type { Health } from '@backpack/console'
import { expect, onTestFinished, test, vi } from 'vitest'
import { TrafficHistory } from '../../src/core/traffic-history.js'
import { smallS3 } from '../api/s3/small-s3.js'

test('the history counts uploads, and reads through S3 and the image server', async () => {
  const { ask } = await smallS3({ combined: true })
  await ask('PUT /photos/cat', { body: 'meow' })
  for (const target of ['cat', 'cat?fit=crop', 'missing?fit=crop']) await ask(`GET /photos/${target}`)
  const { history } = JSON.parse((await ask('GET /-/ui/health')).text) as Health
  expect(history.at(-1)).toMatchObject({ uploads: 1, uploadedBytes: 4, reads: 2 })
})

test('it keeps a sample every ten seconds for an hour, and none from the future', () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const history = new TrafficHistory({
    watch: { snapshot: { shards: new Map() } },
    uploads: {},
    served: {},
  } as never)
  for (let second = 0; second < 7_200; second++) {
    history.note()
    vi.setSystemTime(Date.now() + 1_000)
  }
  expect(history.read()).toHaveLength(361)
  vi.setSystemTime(Date.now() - 1_800_000)
  const agesMs = history.read().map(({ atMs }) => Date.now() - atMs)
  expect(agesMs.slice(-3)).toEqual([20_000, 10_000, 0])
})
