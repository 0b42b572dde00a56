import { ClusterError } from '@backpack/protocol'
import { expect, test } from 'vitest'
import type { Verdict } from '../../../../src/core/bucket/multipart/judge-upload.js'
import { UploadSearch } from '../../../../src/core/bucket/multipart/upload-search.js'
import { advanceClock } from '../../../helpers/advance-clock.js'

const used = (expiresAtMs?: number) =>
  ({ kind: 'used', hasUploadMarker: true, photo: { blob: { expiresAtMs } } }) as Verdict
const away = new ClusterError('NODES_AWAY', 'A shard is unreachable')

/** The uploads have the ids 1000 to 1999. */
function setUp(revisitedMax = Number.POSITIVE_INFINITY) {
  const uploads = new Map<string, Verdict | Error>(
    Array.from({ length: 1_000 }, (_, at) => [String(1_000 + at), used()]),
  )
  const bucket = { uploads, changed: [] as string[], isComplete: () => Promise.resolve(true), nodes: 'a,b' }
  const checked: string[] = []
  const search = new UploadSearch({
    async *list(afterId) {
      yield* await Promise.resolve([...uploads.keys()].filter((id) => id > afterId))
    },
    findChanged(_sinceMs, onUpload) {
      for (const id of bucket.changed.splice(0)) onUpload(id)
      return bucket.isComplete()
    },
    check(id) {
      checked.push(id)
      const result = uploads.get(id)
      return result instanceof Error ? Promise.reject(result) : Promise.resolve(result)
    },
    describeNodes: () => bucket.nodes,
    onFailure() {},
    revisitedMax,
    concurrency: 8,
    signal: new AbortController().signal,
  })
  return { bucket, search, round: () => search.runRound().then(() => checked.splice(0)) }
}

test('after the first pass, a round checks what has changed, and slowly all the rest', async () => {
  const { bucket, round } = setUp()
  expect(await round()).toHaveLength(1_000)
  bucket.changed.push('1900')
  const checked = await round()
  expect([checked.length, checked[0]]).toEqual([17, '1900'])
  for (let count = 0; count < 62; count++) checked.push(...(await round()))
  expect([checked.length, new Set(checked).size]).toEqual([1_001, 1_000])
})

test.each<[string, (bucket: ReturnType<typeof setUp>['bucket']) => unknown]>([
  ['the history is incomplete', (bucket) => (bucket.isComplete = () => Promise.resolve(false))],
  ['the history cannot be read', (bucket) => (bucket.isComplete = () => Promise.reject(away))],
  ['a node returns', (bucket) => (bucket.nodes = 'a,b,c')],
  ['the clock jumps', () => advanceClock(-3_600_000)],
])('all uploads are checked again if %s', async (_, cause) => {
  const { bucket, round } = setUp()
  await round()
  await round()
  cause(bucket)
  expect(await round()).toHaveLength(1_000)
})

test('limited rounds reach every upload although the history stays incomplete', async () => {
  const { bucket, round } = setUp(400)
  bucket.isComplete = () => Promise.resolve(false)
  expect(new Set([await round(), await round(), await round()].flat()).size).toBe(1_000)
})

test('failed checks, garbage, orphans and expired objects are checked until their folders are gone', async () => {
  const { bucket, search, round } = setUp()
  const followed = async () => (await round()).filter((id) => id > '1900').sort()
  bucket.uploads
    .set('1901', away)
    .set('1902', { kind: 'replaced', name: 'a', version: '1' })
    .set('1903', { kind: 'orphan', name: undefined })
    .set('1904', used(Date.now()))
    .set('1905', used(Date.now() + 3_600_000))
  await round()
  const ids = await followed()
  expect([ids, search.orphans]).toEqual([['1901', '1902', '1903', '1904'], 1])
  for (const id of ids) bucket.uploads.delete(id)
  await round()
  expect([await followed(), search.orphans]).toEqual([[], 0])
})
