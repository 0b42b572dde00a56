// @module-tag linux
import { Store } from '@backpack/store/internal'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from './started.js'

test('the owner hears that space and open files will run out, until there are more', async () => {
  const receiver = await webhookReceiver()
  const disks = [temporaryDirectory(), temporaryDirectory()]
  const server = new TestServer({
    disks,
    args: ['--reserve-bytes=0'],
    env: { BACKPACK_LIMIT_WARNINGS: 'on', BACKPACK_ALERT_URL: receiver.alertUrl },
    preload: join(import.meta.dirname, 'quick-limit-checks.mjs'),
  })
  await (await started({ directory: server.directory, disks })).close()
  for (const path of disks) {
    await using store = await Store.open({ path, volumeBytesMax: 8_192, reserveBytes: 0 })
    for (let blob = 1; blob <= 60; blob++)
      await store.put(`${blob}`, Buffer.alloc(5_000), { version: BigInt(Date.UTC(2020, 0, blob)) << 16n })
  }
  await server.run('shard', 'resize', '1', '1mb')
  const samples = [0, 1, 2, 3, 4, 5, 6].map((day) => ({
    atMs: Date.now() - (6 - day) * 86_400_000,
    usedBytes: 50_000 * day,
  }))
  writeFileSync(join(server.directory, 'growth.json'), JSON.stringify({ format: 1, samples }))
  const doctor = async () => (await server.attempt('doctor')).stdout
  const stopped = await doctor()
  expect(stopped).toMatch(/warn +growth +The space will run out/)
  expect(stopped).toContain('2 full disks and')

  await server.start()
  const setLimit = (files: number) =>
    execFileSync('prlimit', ['--pid', String(server.process!.pid), `--nofile=${files}:`])
  // The volumes of one disk would raise no alarm.
  setLimit(600)
  const codes = ['FULL_SOON', 'OPEN_FILES_LOW']
  for (const code of codes) await expect.poll(() => receiver.changesOf(code)).toEqual([`+${code}`])
  await expect
    .poll(() => server.attempt('status', '--check'))
    .toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/its limit of 600[^]*The space will run out/) as string,
    })
  expect(await doctor()).toMatch(/warn +open files +The limit is 600; 2 full disks/)

  setLimit(4_096)
  await server.run('shard', 'resize', '1', '100mb')
  for (const code of codes)
    await expect.poll(() => receiver.changesOf(code)).toEqual([`+${code}`, `-${code}`])
})
