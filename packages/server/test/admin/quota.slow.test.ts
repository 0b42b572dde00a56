// `bucket quota` on a server, as its owner and an application see it.
import { runHosted } from '@backpack/test-cluster/command-host'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { keyVariables, startedCommand } from '../start/started.js'

async function site(...options: string[]) {
  const directory = temporaryDirectory()
  const start = () => startedCommand([directory, ...options], keyVariables)
  const run = async (words: string, expectedCode = 0) => {
    const { code, stdout, stderr } = await runHosted('backpack', [...words.split(' '), '--file', directory])
    if (expectedCode >= 0) expect(code, stderr).toBe(expectedCode)
    return words.includes('--json') ? stdout : stdout + stderr
  }
  const estimate = async () =>
    (JSON.parse(await run('bucket quota photos --json')) as { estimate: unknown }).estimate
  return { start, run, estimate }
}

const kb = (count: number) => Buffer.alloc(count * 1_000, 1)
/** An unfinished upload also has a small record. */
const about = (kilobytes: number): unknown => expect.closeTo(kilobytes * 1_000, -3)

test('a full bucket refuses uploads, copies and parts, and still reads, deletes and restores', async () => {
  const { start, run, estimate } = await site()
  const { signed } = await start()
  await run('bucket quota photos 0', 2)
  await run('bucket quota missing 1gb', 1)
  expect(await run('bucket quota photos 100kb')).toContain('Bucket photos has a quota of 100')
  expect(await signed.status('PUT', '/photos/a', kb(40))).toBe(200)
  const begun = await (await signed.request('POST', '/photos/large?uploads')).text()
  const upload = `/photos/large?uploadId=${/<UploadId>([^<]+)/.exec(begun)?.[1]}`
  expect(await signed.status('PUT', `${upload}&partNumber=1`, kb(55))).toBe(200)
  expect(await estimate()).toMatchObject({ objects: 1, bytes: about(95), unfinishedBytes: about(55) })
  expect(await run('bucket list')).toMatch(/Now in bucket photos, with a quota .* 1 unfinished upload/)
  await expect
    .poll(() => run('status', -1), { timeout: 60_000 })
    .toMatch(/used 92.9 KB of its quota of 100 KB[^]*bucket quota photos SIZE/)

  const refused = await signed.request('PUT', '/photos/b', kb(10))
  expect([refused.status, await refused.text()]).toEqual([403, expect.stringContaining('QuotaExceeded')])
  expect(await signed.status('PUT', `${upload}&partNumber=2`, kb(10))).toBe(403)
  expect(await signed.status('PUT', '/photos/a', kb(50))).toBe(403)
  expect(await signed.status('PUT', '/photos/a', kb(40))).toBe(200)
  expect(await signed.keys('photos')).toEqual(['a'])

  expect(await signed.status('DELETE', '/photos/a')).toBe(204)
  expect(await signed.status('PUT', '/photos/b', kb(40))).toBe(200)
  await run('undelete photos/a')
  expect(await signed.keys('photos')).toEqual(['a', 'b'])
  expect(await estimate()).toMatchObject({ objects: 2, bytes: about(135) })

  await run('bucket quota photos --off')
  expect(await signed.status('PUT', '/photos/c', kb(40))).toBe(200)
})

test('an import stops at the quota, and a move warns of it and goes on', async () => {
  const { start, run } = await site()
  const { signed } = await start()
  const source = temporaryDirectory()
  for (let at = 0; at < 100; at++) writeFileSync(join(source, `${at}`), kb(2))
  await signed.status('PUT', '/photos/first', kb(2))
  expect(await run('bucket quota photos 1kb')).toContain('Bucket photos is full, so uploads are refused')
  expect((await run(`import ${source} photos`, 1)).match(/beyond its quota/g)).toHaveLength(1)
  for (const option of [' --dry-run', ''])
    expect(await run(`bucket origin photos ${source}${option}`)).toContain('has a quota of 1 KB. The copy')
  expect(await signed.status('GET', '/photos/99')).toBe(200)
})

test('concurrent uploads to one process do not exceed the quota', async () => {
  const { start, run } = await site()
  const { signed } = await start()
  await run('bucket quota photos 1mb')
  const uploads = Array.from({ length: 40 }, (_, at) => signed.status('PUT', `/photos/${at}`, kb(100)))
  const statuses = await Promise.all(uploads)
  expect(new Set(statuses)).toEqual(new Set([200, 403]))
  expect(statuses.filter((status) => status === 200)).toHaveLength(10)
})

test('after a mixed load on two workers and a kill, the estimate equals the listing', async () => {
  const { start, estimate } = await site('--workers', '2')
  const killed = await start()
  const random = printedRandom('the writes')
  let requests = 0
  const work = async () => {
    for (;;) {
      const path = `/photos/${Math.floor(random.next() * 150)}`
      if (random.next() < 0.3) await killed.signed.status('DELETE', path)
      else await killed.signed.status('PUT', path, Buffer.alloc(1 + Math.floor(random.next() * 20_000)))
      if (++requests === 400) killed.command.kill('SIGKILL')
    }
  }
  await Promise.allSettled(Array.from({ length: 16 }, work))
  await killed.command.ended()
  expect(requests).toBeGreaterThanOrEqual(400)

  const { signed } = await start()
  await expect.poll(() => signed.status('GET', '/photos')).toBe(200)
  const sizes = [...String(await signed.get('/photos')).matchAll(/<Size>(\d+)/g)].map(([, size]) =>
    Number(size),
  )
  const bytes = sizes.reduce((sum, size) => sum + size, 0)
  expect(sizes.length).toBeGreaterThan(50)
  expect(await estimate()).toMatchObject({ objects: sizes.length, bytes })
})
