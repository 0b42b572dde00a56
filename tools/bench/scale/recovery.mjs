// The steps for a site with two copies: backups, a restore, a disk that returns, and a disk that is replaced.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { inParallel, range, required } from '../lists.mjs'
import { checkPage, keyOf, keysForSteps } from './photos.mjs'
import { defineSite } from './site.mjs'
import { whileDeleted } from './year.mjs'
/** @import { Site } from './site.mjs' */

/** The changes of a day. */
const changes = { uploads: 9_000, deletes: 1_000 }
const changeCount = changes.uploads + changes.deletes
/** The clients check a disk or a restored server for this long. */
const checkMs = 15_000

/** @param {Site} site */
export const targetOf = ({ root }) => join(root, 'backup')

/** A backup of a real site is above the size at which it is split by itself. @param {Site} site */
export const backUp = (site) =>
  site.command(
    'backup',
    site.directory,
    targetOf(site),
    '--split',
    '--no-require-existing',
    '--late-after',
    'never',
  )

/** @param {Site} site */
async function backup(site) {
  await site.ensureRunning()
  rmSync(targetOf(site), { recursive: true, force: true })
  await site.measure({ work: 'the first backup' }, () => backUp(site))
  await afterChanges(site, () =>
    site.measure({ work: `a backup of ${changeCount} changes` }, () => backUp(site)),
  )
}

/** @param {Site} site */
async function restore(site) {
  await site.ensureRunning()
  await backUp(site)
  await site.stop()
  const restored = await defineSite(site, join(site.root, 'restored'), site.shape)
  rmSync(restored.root, { recursive: true, force: true })
  mkdirSync(restored.root)
  await restored.measure({ work: 'a restore, until ready', clients: 'none' }, async () => {
    await site.command('restore', targetOf(site), restored.directory, '--drill')
    await restored.start()
    checkPage(site.shape, 0, await restored.request(`/photos?list-type=2&start-after=${keyOf(0)}`))
  })
  await restored.measure({ work: 'reading the restored server' }, () => delay(checkMs))
  await restored.stop()
  rmSync(restored.root, { recursive: true })
}

/** @param {Site} site */
async function outage(site) {
  const disk = await unmount(site, 1)
  await afterChanges(site, () =>
    site.measure({ work: `a disk that returns after ${changeCount} changes` }, async () => {
      renameSync(`${disk}.unmounted`, disk)
      await untilCurrent(site)
    }),
  )
  await site.measure({ work: 'comparing the disks afterwards' }, () => site.repair())
}

/** @param {Site} site */
async function replace(site) {
  const disk = await loseDisk(site)
  await site.measure({ work: 'replacing a disk' }, async () => {
    await site.run('disk', 'replace', disk, disk, '--force')
    await site.repair()
  })
  await untilCurrent(site)
  const source = await unmount(site, 0)
  await site.measure({ work: 'reading the new disk alone' }, () => delay(checkMs))
  renameSync(`${source}.unmounted`, source)
  await untilCurrent(site)
}

export const recovery = { backup, restore, outage, replace }

/** Mounts what an interrupted step has left unmounted. @param {Site} site */
export function mountDisks({ disks }) {
  for (const disk of disks) if (existsSync(`${disk}.unmounted`)) renameSync(`${disk}.unmounted`, disk)
}

/** Restarts the server with an empty directory in place of its second disk, and returns its path. @param {Site} site */
export async function loseDisk(site) {
  const disk = await unmount(site, 1)
  rmSync(`${disk}.unmounted`, { recursive: true })
  mkdirSync(disk, { mode: 0o700 })
  return disk
}

/** Restarts the server without a disk, and returns its path. @param {Site} site @param {number} at */
async function unmount(site, at) {
  const disk = required(site.disks[at])
  await site.stop()
  renameSync(disk, `${disk}.unmounted`)
  await site.start()
  return disk
}

/** @param {Site} site */
export function untilCurrent(site, pollMs = 5_000) {
  const isCurrent = async () => {
    /** @type {{ disks: { state: string, copy?: string }[] }} */
    const { disks } = JSON.parse(await site.run('disk', 'list'))
    assert.equal(disks.length, site.disks.length)
    return disks.every(({ state, copy }) => state === 'up' && copy === 'current')
  }
  return site.until('the disks', isCurrent, pollMs)
}

/** @param {Site} site @param {() => Promise<void>} work */
async function afterChanges(site, work) {
  const folder = `/photos/new/${Date.now()}`
  await inParallel(16, range(changes.uploads), (number) =>
    site.request(`${folder}/${number}.jpg`, { method: 'PUT', body: `${number}` }),
  )
  await whileDeleted(site, keysForSteps(site.shape, changes.deletes), async (time) => {
    await work()
    await site.run('rewind', 'photos', '--to', time, '--yes')
  })
}
