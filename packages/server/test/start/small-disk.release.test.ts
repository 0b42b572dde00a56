// A server on a real file system that is full, and the ways to make room on it.
// @module-tag flock
// @module-tag linux
import { canMount, fillDisk, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { runHosted } from '@backpack/test-cluster/command-host'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { Alarm } from '../../../coordinator/src/core/alarms/alarm.js'
import type { StoreSettings } from '../../src/backpack-options.js'
import { started } from './started.js'

/** It spans several rounds of statistics and of compaction, which checks for a full disk every 10 s. */
const patiently = { timeout: 180_000, interval: 200 }

/** Fills a server on the smallest supported disk until it refuses a photo. */
async function filled(directory: string, store: StoreSettings = {}) {
  const server = await started({ directory, store: { keepDeletedMs: 0, ...store } })
  const photo = randomBytes(250_000)
  let stored = 0
  const critical = async () => {
    const { alarms } = JSON.parse(String(await server.get('/-/cluster'))) as { alarms: Alarm[] }
    return alarms.flatMap(({ severity, message, remedy }) =>
      severity === 'critical' ? [`${message}. ${remedy}`] : [],
    )
  }
  // A refusal can be temporary, while a compaction uses space.
  const fill = async () => {
    while ((await server.status('PUT', `/photos/${stored}`, photo)) === 200) stored++
    return critical()
  }
  await expect.poll(fill, patiently).toEqual([expect.stringMatching(/^Disk \/\S+ is full/)])
  const deleteEvery = async (step: number) => {
    for (let at = 0; at < stored; at += step) expect(await server.status('DELETE', `/photos/${at}`)).toBe(204)
  }
  return { ...server, critical, deleteEvery }
}

describe.skipIf(!canMount())('on a full disk of 100 MB', () => {
  test('deleting one photo in 25 makes room for uploads', async () => {
    const { critical, deleteEvery, status } = await filled(join(mountSmallDisk('100m').path, 'data'))
    await deleteEvery(25)
    await expect.poll(critical, patiently).toEqual([])
    // The compaction of the next volume may be using the space.
    await expect.poll(() => status('PUT', '/photos/new', randomBytes(2_000_000)), patiently).toBe(200)
  })

  test('the alarm names the trash that holds the space, and its remedy works', async () => {
    const directory = join(mountSmallDisk('100m').path, 'data')
    const first = await filled(directory, { keepDeletedMs: 7 * 24 * 3_600_000 })
    await first.deleteEvery(2)
    await expect
      .poll(first.critical, patiently)
      .toEqual([
        expect.stringMatching(/The trash holds 4\d.* MB .*`backpack trash empty BUCKET --yes --file /),
      ])
    const emptied = await runHosted('backpack', ['trash', 'empty', 'photos', '--yes', '--file', directory])
    expect(emptied).toMatchObject({ code: 0, stdout: expect.stringMatching(/freed 4\d.* MB/) as string })
    await expect.poll(() => first.status('PUT', '/photos/new', randomBytes(20_000_000)), patiently).toBe(200)
  })

  test('the alarm and the job say that compaction lacks working space, until it has some', async () => {
    const disk = mountSmallDisk('100m')
    const { critical, deleteEvery, get } = await filled(join(disk.path, 'data'))
    const free = fillDisk(disk.path)
    await deleteEvery(5)
    await expect
      .poll(critical, patiently)
      .toContainEqual(expect.stringMatching(/Deleted photos occupy .* compaction lacks .* of working space/))
    const { servers } = JSON.parse(String(await get('/-/cluster'))) as { servers: { url: string }[] }
    const { jobs } = (await (await fetch(`${servers[0]?.url}/-/stats`)).json()) as { jobs: unknown[] }
    expect(jobs).toContainEqual(expect.objectContaining({ name: 'compaction', failing: true }))
    free()
    await expect.poll(critical, patiently).toEqual([])
  })
})
