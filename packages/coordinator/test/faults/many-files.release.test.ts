// Large imports: in one run, and with an interrupted command and stores that restart.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import fs from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import type { Bucket } from '../../src/core/bucket/objects/bucket.js'
import { movingCluster, untilListed } from '../../../server/test/admin/transfer/moving-cluster.js'

const perFolder = 1_000
/** Each file with distinct contents takes 4 KB of memory or disk, so the others are hard links to these. */
const distinctMax = 10_007

const dataOf = (number: number) => `photo ${number % distinctMax}`
const nameOf = (number: number) =>
  `${String(Math.floor(number / perFolder)).padStart(4, '0')}/${String(number).padStart(7, '0')}.jpg`

async function makeFiles(count: number): Promise<string> {
  const root = temporaryDirectory()
  for (let number = 0; number < count; number++) {
    const path = join(root, nameOf(number))
    if (number % perFolder === 0) await fs.promises.mkdir(join(path, '..'))
    if (number < distinctMax) fs.writeFileSync(path, dataOf(number))
    else fs.linkSync(join(root, nameOf(number % distinctMax)), path)
  }
  return root
}

async function expectAll(bucket: Bucket, count: number): Promise<void> {
  await untilListed(bucket)
  let number = 0
  let after: string | undefined
  do {
    const { photos, next } = await bucket.list({ after })
    const listed = photos.map(({ name, checksum }) => `${name} ${Number.parseInt(checksum, 16)}`)
    expect(listed).toEqual(photos.map((_, at) => `${nameOf(number + at)} ${crc32(dataOf(number + at))}`))
    number += photos.length
    after = next
  } while (after !== undefined)
  expect(number).toBe(count)
}

test('one run imports all files, and the nodes of each shard have equal digests', async () => {
  const count = faultCount('files in one import', { short: 1_100, full: 1_000_000 })
  const root = await makeFiles(count)
  const { env, photos, node } = await movingCluster({ nodesPerShard: [2, 2] })
  const startMs = performance.now()
  const { code, stdout, stderr } = await startCommand('backpack-cluster', ['import', root, 'photos'], {
    env,
  }).ended()
  console.log(`${stdout}${Math.round((performance.now() - startMs) / 1000)} s`)
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  const before = Date.now() + 60_000
  const digestOf = async (id: string) => (await fetch(`${node(id).url}/-/digest?before=${before}`)).text()
  const digests = [await digestOf('11'), await digestOf('21')]
  expect([await digestOf('12'), await digestOf('22')]).toEqual(digests)
  const counts = [...digests.join().matchAll(/"live":\{"count":(\d+)/g)]
  expect(counts.reduce((sum, [, each]) => sum + Number(each), 0)).toBe(count)
  await expectAll(photos, count)
})

test('an import resumes after Ctrl-C and a kill, and waits for stores that restart', async () => {
  const count = faultCount('files in an interrupted import', { short: 600, full: 2_000 })
  const root = await makeFiles(count)
  const { env, photos, node } = await movingCluster({ nodesPerShard: [1] })
  const store = node('11')
  // The store runs in this process, so the command cannot get far between two polls.
  const importUntil = async (number: number) => {
    const running = startCommand('backpack-cluster', ['import', root, 'photos', '--parallel', '4'], { env })
    await until(
      async () => (await store.read(`-/b/photos/${nameOf(number)}`)) !== undefined,
      `photo ${number} is there`,
    )
    return running
  }
  const interrupted = await importUntil(count / 20)
  interrupted.kill('SIGINT')
  expect(await interrupted.ended()).toMatchObject({
    code: 130,
    stderr: expect.stringContaining('again to resume') as string,
  })
  const killed = await importUntil(count / 4)
  killed.kill('SIGKILL')
  await killed.ended()
  const last = await importUntil(count / 2)
  await store.stop()
  await store.restart()
  expect(await last.ended()).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(
      `already present\nEqual on both sides: ${count.toLocaleString('en-US')} photos`,
    ) as string,
  })
  await expectAll(photos, count)
})
