// Counts the read calls of all stores. The coordinator that reads has never seen the names, and no disk has a page cache.
// A read waits one second for the reports of the copies, and reads each of them after that. So these tests depend on a real deadline.
import { aclFlags, allowUser, setObjectAcls } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { describe, expect, test } from 'vitest'
import { dataOf, diskCluster } from './disk-cluster.js'

const key = 'w400.webp'
const count = 12

describe.each([[[1]], [[3]], [[2, 2, 2]]])('with the copies %j', (layout) => {
  test('a GET, a HEAD and a stored variant take one read, and a miss and an upload none', async () => {
    const { disks, writer, open, fill } = await diskCluster(layout)
    const names = await fill(count)
    for (const name of names) {
      const original = await writer.core.variants.findOriginal({ name: `-/b/photos/${name}` })
      await writer.core.variants.store(original, key, {
        contentType: 'image/webp',
        data: dataOf(`small ${name}`),
      })
    }

    for (const isConcurrent of [false, true]) {
      const largeBytes = isConcurrent ? 900_000 : 200_000
      const large = await fill(2, largeBytes)
      const readsOf = async (
        some: string[],
        work: (reader: typeof writer, name: string) => Promise<unknown>,
      ) => {
        const reader = await open()
        return disks.readsOf(async () => {
          if (isConcurrent) await Promise.all(some.map((name) => work(reader, name)))
          else for (const name of some) await work(reader, name)
        })
      }
      const reads = {
        get: await readsOf([...names, ...large], async ({ request }, name) => {
          const { body } = await request(name)
          expect(body.equals(dataOf(name, large.includes(name) ? largeBytes : undefined))).toBe(true)
        }),
        head: await readsOf(names, async ({ request }, name) => {
          expect((await request(name, { method: 'HEAD' })).status).toBe(200)
        }),
        variant: await readsOf(names, async ({ core }, name) => {
          const { prefetched } = await core.variants.findOriginal({ name: `-/b/photos/${name}` }, key)
          expect(prefetched?.variant?.stored?.data).toEqual(dataOf(`small ${name}`))
        }),
        miss: await readsOf(names, async ({ request }, name) => {
          expect((await request(`no-${name}`)).status).toBe(404)
        }),
        upload: await readsOf(names, ({ bucket }, name) =>
          bucket.put(`${isConcurrent}-${name}`, dataOf(name)),
        ),
      }
      expect(reads).toEqual({ get: count + large.length, head: count, variant: count, miss: 0, upload: 0 })
    }
  })
})

test('a GET takes one read while the other copy is down', async () => {
  const { cluster, disks, open, fill } = await diskCluster([2, 2])
  const names = await fill(count)
  await cluster.store('11').stop()
  const { request } = await open()
  const reads = await disks.readsOf(async () => {
    for (const name of names) expect((await request(name)).body).toEqual(dataOf(name))
  })
  expect(reads).toBe(count)
})

test('an object that is public by its ACL, or was kept public, takes one read', async () => {
  const { cluster, disks, writer, open, fill } = await diskCluster([2, 2])
  const acl = '0123456789abcdef'
  await allowUser(cluster.tree, {
    name: 'photos',
    user: 'app',
    token: new Secret('the token of the app'),
    flags: aclFlags.write,
  })
  await allowUser(cluster.tree, {
    name: 'photos',
    user: '*',
    token: new Secret('none'),
    flags: aclFlags.unsigned,
  })
  const names = await fill(count)
  await setObjectAcls(cluster.tree, { name: 'photos', newId: acl, force: false, keptPrefixes: [] })
  const bucket = writer.core.bucket('photos')
  await bucket.announceSettings()
  for (const name of names.slice(count / 2)) {
    await bucket.retag(name, { acl: undefined })
    await bucket.retag(name, { acl })
  }
  const { request } = await open()
  const reads = await disks.readsOf(async () => {
    for (const name of names) expect((await request(name)).body).toEqual(dataOf(name))
  })
  expect(reads).toBe(count)
})

test.each(['11', '12'])('a later version that only node %s has is read', async (id) => {
  const { cluster, open, fill } = await diskCluster([2])
  const names = await fill(4)
  for (const name of names) await cluster.store(id).store.put(`-/b/photos/${name}`, Buffer.from('later'))
  const { request } = await open()
  for (const name of names) expect(String((await request(name)).body)).toBe('later')
})
