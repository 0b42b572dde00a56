// @module-tag linux
// What the owner learns about the variant cache and the image processes. Each request has a connection of its own, so consecutive ones
// reach different workers.
import { send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { slowDrawing } from '../../../../coordinator/test/api/images/small-images.js'
import type { ClusterStatus } from '../../../src/admin/status/collect-status.js'

async function startServer(limits: string, ...args: string[]) {
  const configFile = join(temporaryDirectory(), 'images.yaml')
  writeFileSync(configFile, `limits: { workers: 1, ${limits} }`)
  const server = new TestServer({
    args: ['--reserve-bytes=0', '--workers=2', `--images-config=${configFile}`],
    preload: join(import.meta.dirname, 'full-core.mjs'),
  })
  await (await server.start(...args)).untilReady()
  await server.write('a.svg', '<svg xmlns="http://www.w3.org/2000/svg" width="200" height="10"/>')
  const get = (target: string) =>
    send(Number(new URL(server.url).port), 'GET', `/photos/${target}&fm=png`, {
      headers: { connection: 'close' },
    })
  const doctor = async () => (await server.attempt('doctor', server.directory)).stdout
  return { server, get, doctor, status: () => server.status<ClusterStatus>() }
}

test('status shows the cache of each disk, and doctor warns once it is too small', async () => {
  const disks = [temporaryDirectory(), temporaryDirectory()].map((disk) => `--disk=${disk}`)
  const { server, get, doctor, status } = await startServer('workMs: 2m', '--sizes-bytes-max=200kb', ...disks)
  expect((await status()).variantCache).toBeUndefined()
  for (const width of [1, 1, 1, 2]) await get(`a.svg?w=${width}`)
  await expect
    .poll(status)
    .toMatchObject({ variantCache: { hits: 2, misses: 2, stores: [{ count: 2 }, { count: 2 }] } })
  await expect
    .poll(() => server.run('status'))
    .toMatch(/Variants Disk \S+: 4 % of 200 KB used, 2 variants in .*B\n +Hit rate 50 % in 4 /)
  await expect.poll(doctor).toMatch(/ok +variant cache/)

  for (let width = 3; width < 100; width++) await get(`a.svg?w=${width}`)
  const full = { limitedBy: 'size', evictionAgeMs: expect.any(Number) as unknown }
  await expect.poll(status).toMatchObject({ variantCache: { hits: 2, misses: 99, stores: [full, full] } })
  await expect
    .poll(() => server.run('status', '--verbose'))
    .toMatch(/, evicted after \d+ .*\n.*, evicted after \d+ /)
  await expect
    .poll(doctor)
    .toMatch(/warn +variant cache +The variant cache is too small.*\n.*--sizes-bytes-max/)
})

test('refusals of one client are a notice with a remedy, and raise no alarm', async () => {
  const { server, get, doctor, status } = await startServer('workMs: 10m, waitMs: 100')
  await server.write('slow.svg', slowDrawing)
  const slow = [1_998, 1_999].map((width) => get(`slow.svg?w=${width}`).catch(() => undefined))
  expect((await Promise.race(slow))?.status).toBe(503)
  for (const width of [1, 2]) expect((await get(`a.svg?w=${width}`)).status).toBe(503)
  await expect.poll(status).toMatchObject({
    alarms: [],
    imageProblems: [{ kind: 'refusals', message: expect.stringContaining('3 requests') as unknown }],
  })
  await expect.poll(() => server.run('status')).toMatch(/^Working, with 1 notice[^]*add cores/)
  await expect.poll(doctor).toMatch(/warn +image processes .*3 requests.*\n.*add cores/)
  await server.stop('SIGKILL')
})

test('a picture that exceeds the time limit is named, and raises no alarm', async () => {
  const { server, get, doctor, status } = await startServer('workMs: 500')
  await server.write('slow.svg', slowDrawing)
  await expect.poll(async () => (await get('slow.svg?w=1999')).status).toBe(422)
  await expect
    .poll(() => server.run('status'))
    .toContain('exceed the time limit, and get 422: "photos/slow.svg"')
  expect((await status()).alarms).toEqual([])
  await expect.poll(doctor).toMatch(/warn +image processes .*"photos\/slow.svg"\n.*limits.workMs/)
})
