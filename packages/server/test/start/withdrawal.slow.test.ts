// Making objects private when uploads have no room.
// @module-tag flock
// @module-tag linux
import { canMount, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Store } from '@backpack/store'
import { mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { aclSite, closed, open } from '../admin/acl-site.js'

const mb = 1024 ** 2
/** It spans several rounds of statistics. */
const patiently = { timeout: 180_000, interval: 1_000 }

function freeBytesOf(path: string): number {
  const { bavail, bsize } = statfsSync(path)
  return bavail * bsize
}

async function rewrittenIn(path: string): Promise<string[]> {
  await using store = await Store.open({ path, readOnly: true })
  const names: string[] = []
  for await (const { info } of store.scan({ withData: true }))
    if (info.headers?.['x-amz-meta-backpack-tagged'] !== undefined) names.push(info.name.replace(/.*\//, ''))
  return names.sort()
}

test.skipIf(!canMount())(
  'on full disks, every copy makes objects private within a part of its reserve',
  async () => {
    const mounts = [mountSmallDisk('48m').path, mountSmallDisk('48m').path]
    const disks = mounts.map((path) => join(path, 'store'))
    for (const disk of disks) mkdirSync(disk)
    const directory = join(temporaryDirectory(), 'data')
    // Compaction needs 8.5 MB of this reserve, which leaves 5.8 MB for withdrawals. An embedded server does not compact by itself.
    const store = { reserveBytes: 20 * mb }
    const first = await aclSite(directory, { disks, store })
    const sizes = { small: 5_000, large: 2 * mb, missed: 2 * mb, huge: 4 * mb }
    for (const [name, bytes] of Object.entries(sizes)) await first.put(name, open, Buffer.alloc(bytes, name))
    await first.putInParts('parts', open, Buffer.alloc(7 * mb))
    await first.server.close()
    for (const path of mounts) writeFileSync(join(path, 'other'), Buffer.alloc(freeBytesOf(path) - 19.5 * mb))

    const { server, send, publicAmong } = await aclSite(directory, { disks, store })
    const withdraw = async (name: string) => (await send('PUT', `${name}?acl`, closed)).status
    expect((await send('PUT', 'new', {}, Buffer.alloc(mb))).status).toBe(507)
    for (const name of ['small', 'large', 'parts']) expect(await withdraw(name), name).toBe(200)
    expect((await send('PUT', 'large?acl', open)).status).toBe(507)
    for (const disk of disks)
      await expect.poll(() => rewrittenIn(disk), patiently).toEqual(['large', 'parts', 'small'])
    const refused = await send('PUT', 'huge?acl', closed)
    expect([refused.status, String(refused.body)]).toEqual([507, expect.stringContaining('is still public')])
    expect(await publicAmong('parts', ...Object.keys(sizes))).toEqual(['missed', 'huge'])
    expect((await send('GET', 'large')).body.equals(Buffer.alloc(sizes.large, 'large'))).toBe(true)
    expect((await send('DELETE', 'huge')).status).toBe(204)
    await server.close()

    // One disk has no room even for this. Its copy follows later, while it is still full for uploads.
    const more = join(mounts[1]!, 'more')
    writeFileSync(more, Buffer.alloc(5 * mb))
    const last = await aclSite(directory, { disks, store })
    for (const call of ['first', 'repeated'])
      expect((await last.send('PUT', 'missed?acl', closed)).status, call).toBe(200)
    expect(await last.publicAmong('missed')).toEqual([])
    expect(await rewrittenIn(disks[1]!)).not.toContain('missed')
    rmSync(more)
    await expect.poll(() => rewrittenIn(disks[1]!), patiently).toContain('missed')
  },
)

test('a shard that has reached its size still makes objects private', async () => {
  const { run, put, send, publicAmong } = await aclSite()
  await put('cat', open, Buffer.alloc(2 * mb))
  await run('shard', 'resize', '1', '1mb')
  await expect.poll(async () => (await send('PUT', 'new', {}, 'x')).status, patiently).toBe(507)
  expect((await send('PUT', 'cat?acl', closed)).status).toBe(200)
  expect((await send('PUT', 'cat?acl', open)).status).toBe(507)
  expect(await publicAmong('cat')).toEqual([])
})
