// A read that finds a copy missing or damaged triggers its repair.
import { pathOfName } from '@backpack/protocol'
import { send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { dueTasks, smallCluster } from '@backpack/test-cluster/small-cluster'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { textOf } from '../bucket/bucket-cluster.js'
import { smallGateway } from '../../api/gateway/small-gateway.js'
import { smallImages } from '../../api/images/small-images.js'

const limits = { readRepairAfterMs: 20 }

/** Reads until a task is queued, and returns all tasks. */
async function tasksAfterReads(cluster: Awaited<ReturnType<typeof smallCluster>>, names: readonly string[]) {
  for (const name of names) {
    const response = await send(cluster.port, 'GET', `/1:${name}`)
    expect([response.status, response.body.toString()]).toEqual([200, `photo ${name}`])
  }
  await until(async () => (await cluster.queue.figures()).total > 0, 'a copy is queued')
  return (await dueTasks(cluster.queue)).map(({ task: { op, path, from, to } }) => ({ op, path, from, to }))
}

async function damagePhotos(storePath: string) {
  const folder = join(storePath, 'volumes')
  for (const file of (await readdir(folder)).filter((each) => each.endsWith('.volume'))) {
    const bytes = await readFile(join(folder, file))
    const damaged = Buffer.from(bytes.toString('latin1').replaceAll('photo ', 'Photo '), 'latin1')
    await writeFile(join(folder, file), damaged, { flag: 'r+' })
  }
}

test('a copy that a node lacks is queued once, however often the photo is read', async () => {
  const cluster = await smallCluster({ limits })
  const names = Array.from({ length: 12 }, (_, at) => `${at}`)
  for (const name of names) await cluster.node('11').store.put(name, Buffer.from(`photo ${name}`))
  const tasks = await tasksAfterReads(cluster, [...names, ...names])
  expect(tasks.length).toBeGreaterThan(0)
  expect(new Set(tasks.map(({ path }) => path)).size).toBe(tasks.length)
  for (const { op, from, to } of tasks)
    expect({ op, from, to }).toEqual({ op: 'copy', from: ['11'], to: '12' })
})

type Reading = (cluster: Awaited<ReturnType<typeof smallImages>>, name: string) => Promise<unknown>

test.each<[string, string, Reading]>([
  ['coordinator.get()', '', async ({ coordinator }, name) => text((await coordinator.get('1', name))!.body)],
  ['coordinator.head()', '', ({ coordinator }, name) => coordinator.head('1', name)],
  ['bucket.head()', '-/b/photos/', ({ photos }, name) => photos.head(name)],
  [
    'bucket.get() of a range',
    '-/b/photos/',
    ({ photos }, name) => textOf(photos, name, { range: { last: 1 } }),
  ],
  ['a HEAD at the image server', '', ({ images }, name) => send(images.port, 'HEAD', `/1:${name}`)],
])('%s queues the copy that a node lacks', async (_, prefix, read) => {
  const cluster = await smallImages({}, { limits })
  for (let at = 0; at < 12; at++) {
    await cluster.node('11').store.put(`${prefix}${at}`, Buffer.from('photo'))
    await read(cluster, `${at}`)
  }
  await expect.poll(async () => (await cluster.queue.figures()).total).toBeGreaterThan(0)
  for (const { task } of await dueTasks(cluster.queue))
    expect(task).toMatchObject({ op: 'copy', from: ['11'], to: '12' })
})

test.each(['HTTP', 'the library'])(
  'a damaged copy that %s reads is queued to be replaced',
  async (reader) => {
    const cluster = await smallCluster({ limits })
    const names = Array.from({ length: 12 }, (_, at) => `${at}`)
    for (const name of names) {
      for (const id of ['11', '12']) {
        await cluster.node(id).store.put(name, Buffer.from(`photo ${name}`), { version: 7n << 16n })
      }
    }
    await damagePhotos(cluster.node('12').path)
    for (const name of reader === 'HTTP' ? [] : names)
      await text((await cluster.coordinator.get('1', name))!.body)
    const tasks = await tasksAfterReads(cluster, reader === 'HTTP' ? names : [])
    for (const { path, to } of tasks) {
      expect(to).toBe('12')
      expect(names.map(pathOfName)).toContain(path)
    }
  },
)

test('reads of the library report that every copy is damaged', async () => {
  const { coordinator, photos, node } = await smallImages({}, { limits })
  await coordinator.put('a', Buffer.from('photo a'), { shardId: '1' })
  await photos.put('b', Buffer.from('photo b'))
  for (const id of ['11', '12']) await damagePhotos(node(id).path)
  const damaged = { code: 'NODES_AWAY', details: { damaged: true } }
  await expect(coordinator.get('1', 'a')).rejects.toMatchObject(damaged)
  await expect(photos.get('b')).rejects.toMatchObject(damaged)
})

test.each([
  ['lookup', 200],
  ['redirect', 302],
])('/%s of the gateway queues the copy that a node lacks', async (route, status) => {
  const proxy = { 'redirect-port': 8081, 'redirect-token': 'the token of the redirect links' }
  const cluster = await smallGateway({ limits, proxy })
  await cluster.node('11').store.put('a', Buffer.from('photo'))
  // A redirect tries the nodes in random order.
  await until(async () => {
    expect((await send(cluster.gatewayPort, 'GET', `/${route}/1/a`)).status).toBe(status)
    return (await cluster.queue.figures()).total > 0
  }, 'a copy is queued')
  expect((await dueTasks(cluster.queue))[0]?.task).toMatchObject({ op: 'copy', from: ['11'], to: '12' })
})
