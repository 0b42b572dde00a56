// The console's routes for the trash and for rewinds.
import { aclFlags, readAuditLog, removeBucket } from '@backpack/cluster-model'
import type { RewindView, TrashPage } from '@backpack/console'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { anonymous, type Sent, smallS3 } from '../api/s3/small-s3.js'

const routes = ['trash', 'rewind-plan', 'rewind']

/** wendy writes `photos`, rita reads it, and otto writes only `other`. root is an admin without access. Anybody may write to `drop`. */
async function serverWithTrash() {
  const { write, unsigned } = aclFlags
  const buckets = {
    photos: { wendy: write, rita: 0 },
    other: { otto: write },
    drop: { wendy: write, '*': write | unsigned },
  }
  const cluster = await smallS3({ combined: true, buckets })
  const { ask } = cluster
  await cluster.addAdminKey()
  for (const bucket of ['photos', 'drop']) await ask(`PUT /${bucket}/secret.jpg`, { body: 'the photo' })
  const toMs = Date.now()
  await until(() => Date.now() > toMs, 'the clock has advanced')
  for (const bucket of ['photos', 'drop']) await ask(`DELETE /${bucket}/secret.jpg`)
  const post = (
    route: string,
    bucket: string,
    sent: Sent = {},
    body: object = route === 'trash' ? {} : { toMs },
  ) => ask(`POST /-/ui/${route}?bucket=${bucket}`, { ...sent, body: JSON.stringify(body) })
  return { ...cluster, post, toMs }
}

test('only a key that may write to the bucket sees its trash and rewinds it', async () => {
  const { post, ask, tree } = await serverWithTrash()
  const refused: [string, Sent][] = [
    ['photos', anonymous],
    ['photos', { user: 'rita' }],
    ['photos', { user: 'otto' }],
    ['photos', { user: 'root' }],
    ['photos', { token: 'wrong' }],
    ['photos', { expiresIn: 60 }],
    ['drop', anonymous],
  ]
  for (const route of routes) {
    for (const [bucket, sent] of refused) {
      const { outcome, text } = await post(route, bucket, sent)
      expect([route, sent, outcome, text.includes('secret.jpg')]).toEqual([route, sent, '403', false])
    }
  }
  const page = JSON.parse((await post('trash', 'photos')).text) as TrashPage
  expect(page).toMatchObject({ entries: [{ name: 'secret.jpg', deleted: true }], hasMore: false })
  const plan = JSON.parse((await post('rewind-plan', 'photos')).text) as RewindView
  expect(plan.restored).toBe(1)
  expect(JSON.stringify(plan)).not.toMatch(/shard|availableBytes/)
  expect((await ask('GET /photos/secret.jpg')).outcome).toBe('404 NoSuchKey')

  expect(JSON.parse((await post('rewind', 'photos')).text)).toMatchObject({ restored: 1 })
  expect((await ask('GET /photos/secret.jpg')).text).toBe('the photo')
  expect((await readAuditLog(tree)).records.filter(({ action }) => action === 'rewind')).toMatchObject([
    { bucket: 'photos', actor: { via: 'console', key: 'wendy' }, outcome: 'done', result: { restored: 1 } },
  ])
})

test('a wrong body is refused, and a removed bucket is unknown by name and by namespace', async () => {
  const { post, tree, coordinator, toMs } = await serverWithTrash()
  for (const body of [{}, { toMs: '2h' }, { toMs: -1 }, { toMs: toMs + 86_400_000 }, { toMs, yes: true }])
    expect((await post('rewind', 'photos', {}, body)).outcome).toBe('400')
  const { namespace } = coordinator.snapshot.buckets.get('photos')!
  await removeBucket(tree, { name: 'photos' })
  await until(() => !coordinator.snapshot.buckets.has('photos'), 'the bucket is gone')
  for (const route of routes)
    for (const user of ['wendy', 'root'])
      for (const bucket of ['photos', namespace])
        expect((await post(route, bucket, { user })).outcome).toBe('404')
})

test('the trash comes in pages of 1,000, the latest deletion first, and a bucket has one search at a time', async () => {
  const { post, coordinator } = await serverWithTrash()
  const photos = coordinator.bucket('photos')
  const cycle = (name: string) => photos.put(name, Buffer.from(name)).then(() => photos.delete(name))
  // The store shares this process. On a busy machine, the last of many simultaneous uploads would wait longer than a store may be silent.
  for (let round = 0; round < 275; round++)
    await Promise.all(Array.from({ length: 4 }, (_, at) => cycle(`${at}.${round}`)))
  const responses = await Promise.all(Array.from({ length: 8 }, () => post('trash', 'photos')))
  expect(new Set(responses.map(({ outcome }) => outcome))).toEqual(new Set(['200', '503']))
  const first = JSON.parse((await post('trash', 'photos')).text) as TrashPage
  expect([first.entries.length, first.total, first.hasMore]).toEqual([1_000, 1_101, true])
  const { name, replacedAtMs } = first.entries.at(-1)!
  const second = JSON.parse(
    (await post('trash', 'photos', {}, { after: { name, replacedAtMs } })).text,
  ) as TrashPage
  const all = [...first.entries, ...second.entries]
  expect([new Set(all.map((each) => each.name)).size, all.at(-1)?.name, second.hasMore]).toEqual([
    1_101,
    'secret.jpg',
    false,
  ])
  const timesMs = all.map((each) => each.replacedAtMs)
  expect(timesMs).toEqual(timesMs.toSorted((one, other) => other - one))
})
