// `backpack start` with two disks is killed again and again while S3 clients write.
import { expectExercised } from '@backpack/test-cluster/expect-exercised'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { s3Client } from './s3-client.js'
import { keyVariables, startedCommand } from './started.js'

type Client = ReturnType<typeof s3Client>

const writers = 6
const missing = 404

test('nothing that was acknowledged is lost, on either disk', { timeout: 1_800_000 }, async () => {
  const kills = faultCount('kills', { short: 6, release: 50, full: 500 })
  const random = printedRandom('kills of backpack start')
  const root = temporaryDirectory()
  const disks = [join(root, 'a'), join(root, 'b')]
  for (const disk of disks) mkdirSync(disk)
  const start = (...options: string[]) =>
    startedCommand(
      [join(root, 'data'), ...disks.flatMap((disk) => ['--disk', disk]), ...options],
      keyVariables,
    )
  /** What each key may be: the result of its last acknowledged request, or of a later one that the kill cut off. */
  const allowed = new Map<string, (string | number)[]>()
  let acknowledged = 0
  let isKilled = false

  /** Each writer has its own keys, so that the requests for one key have an order. */
  async function write(client: Client, writer: number, touched: Set<string>): Promise<void> {
    for (;;) {
      const key = `${writer}-${random.between(1, 10 + acknowledged / writers / 2)}`
      const sizeBytes = random.chance(0.02) ? 1_500_000 : random.between(10, 30_000)
      const body = random.chance(0.15) ? undefined : ''.padEnd(sizeBytes, `${random.next()}`)
      allowed.set(key, [...(allowed.get(key) ?? [missing]), body ?? missing])
      touched.add(key)
      const status = await client
        .status(body ? 'PUT' : 'DELETE', `/photos/${key}`, body)
        .catch(() => undefined)
      // A worker can notice that the stores are gone before it notices that its parent is.
      if (status === undefined || (status === 503 && isKilled)) return
      expect(status).toBe(body ? 200 : 204)
      allowed.set(key, [body ?? missing])
      acknowledged++
    }
  }

  async function check(client: Client, keys: Iterable<string>): Promise<string[]> {
    const present: string[] = []
    for (const key of keys) {
      const found = await client.get(`/photos/${key}`)
      expect(allowed.get(key)!.includes(found), `${key} is ${String(found).slice(0, 20)}`).toBe(true)
      if (found !== missing) present.push(key)
    }
    return present.sort()
  }

  const touched = new Set<string>()
  for (let kill = 0; kill < kills; kill++) {
    const { command, signed } = await start('--workers', kill % 4 === 3 ? '2' : '1')
    await check(signed, touched)
    touched.clear()
    const goal = acknowledged + random.between(1, 60)
    const writing = Promise.all(
      Array.from({ length: writers }, (_, writer) => write(signed, writer, touched)),
    )
    await Promise.race([writing, until(() => acknowledged >= goal, 'requests are acknowledged', 60_000)])
    isKilled = true
    command.child.kill('SIGKILL')
    await Promise.all([writing, command.ended()])
    isKilled = false
  }

  const last = await start()
  const queued = async () =>
    (JSON.parse(String(await last.signed.get('/-/cluster'))) as { queue: object }).queue
  await expect.poll(queued, { timeout: 120_000 }).toMatchObject({ figures: { total: 0 } })
  const present = await check(last.signed, allowed.keys())
  // A request that a kill cut off may be on one disk only, so until the next comparison a read and a listing can differ for its key.
  const isCertain = (key: string) => allowed.get(key)!.length === 1
  expect((await last.signed.keys('photos')).filter(isCertain)).toEqual(present.filter(isCertain))
  await last.stop()
  for (const disk of disks) {
    renameSync(disk, `${disk}-unmounted`)
    const { signed, stop } = await start()
    expectExercised('objects at the end', (await check(signed, allowed.keys())).length, kills + 1)
    await stop()
    renameSync(`${disk}-unmounted`, disk)
  }
  console.log(`${acknowledged} acknowledged requests, ${allowed.size} keys`)
})
