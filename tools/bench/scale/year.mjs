// What an owner does in a year, and what the server does by itself. Each step leaves the same photos in place, so it can be repeated.
import assert from 'node:assert/strict'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { required } from '../lists.mjs'
import { usedByChildren } from '../owned-server.mjs'
import { dropCaches } from '../store/measure/memory.mjs'
import { folderOf, keyOf, keysForSteps } from './photos.mjs'
/** @import { Site } from './site.mjs' */

/** @typedef {(site: Site, options: { seconds: number }) => Promise<void>} Step */

const goals = { ready: { most: 120 }, page: { most: 3 }, plan: { most: 60 }, restPercent: { most: 3 } }
const wipedMax = 100_000

/** @type {Step} */
async function kill(site) {
  await site.ensureRunning()
  await site.request('/photos/new/before-kill', { method: 'PUT', body: String(site.child().pid) })
  const { pid } = site.child()
  await site.child().kill()
  await measureStart(site, 'a kill')
  assert.equal(await site.request('/photos/new/before-kill'), String(pid))
}

/** @type {Step} */
async function restart(site) {
  await site.ensureRunning()
  await site.measure({ work: 'a clean stop', clients: 'none' }, site.stop)
  await measureStart(site, 'a restart')
}

/** @param {Site} site @param {string} cause */
async function measureStart(site, cause) {
  dropCaches(site.disks)
  await site.measure(
    { work: `ready after ${cause}, uncached`, goal: goals.ready, clients: 'none' },
    site.start,
  )
  await site.measure({ work: `the work after ${cause}` }, () => site.untilSettled())
}

/** @type {Step} */
async function rest(site, { seconds }) {
  await site.ensureRunning()
  await site.untilSettled()
  const { cpuMs } = usedByChildren()
  await delay(1e3 * seconds)
  const percent = (usedByChildren().cpuMs - cpuMs) / seconds / 10
  site.note({ work: 'CPU at rest', unit: '% of a core', goal: goals.restPercent }, percent)
  site.note({ work: 'memory at rest', unit: 'GB' }, site.anonymousBytes() / 1e9)
  await site.measure({ work: 'the scrub alone' }, () => delay(1e3 * seconds))
}

/** The console's requests, and the commands of every day. @type {Step} */
async function pages(site) {
  await site.ensureRunning()
  const key = required(keysForSteps(site.shape, 1)[0])
  /** @param {string} route @param {object} [body] */
  const call = (route, body) =>
    site.request(
      `/-/ui/${route}?bucket=photos&key=${keyOf(0)}`,
      body && { method: 'POST', body: JSON.stringify(body) },
    )
  const list = (prefix = '') => site.request(`/photos?list-type=2&max-keys=500&delimiter=/&prefix=${prefix}`)
  /** @type {[string, (time: string) => Promise<string>, string][]} */
  const tasks = [
    ['the console: the top folders', () => list(), folderOf(0)],
    ['the console: a folder', () => list(folderOf(0)), keyOf(0)],
    ['the console: the copies of a photo', () => call('copies'), 'disk-'],
    ['the console: the versions of a photo', () => call('versions', { name: key }), 'version'],
    ['the console: the trash', () => call('trash', {}), '.jpg'],
    ['the console: health', () => call('health').then(() => call('safety')), 'copies'],
    ['the console: traffic', () => call('traffic'), 'bytesOut'],
    ['the console: buckets', () => call('usage'), '['],
    ['status', () => site.run('status'), 'alarms'],
    ['trash list --since', (time) => site.run('trash', 'list', 'photos', '--since', time), key],
    ['undeleting one photo', () => site.run('undelete', `photos/${key}`), key],
  ]
  await whileDeleted(site, [key], async (time) => {
    for (const [work, task, expected] of tasks)
      await site.measure({ work, goal: goals.page }, async () =>
        assert.ok((await task(time)).includes(expected), work),
      )
  })
}

/** @type {Step} */
async function wipe(site) {
  await site.ensureRunning()
  const keys = keysForSteps(site.shape, Math.min(wipedMax, Math.floor(site.shape.photos / 100)))
  await whileDeleted(site, keys, async (time) => {
    /** @param {string[]} options */
    const rewind = async (...options) =>
      assert.equal(
        JSON.parse(await site.run('rewind', 'photos', '--to', time, ...options)).restored,
        keys.length,
      )
    await site.measure({ work: `the plan to undo a wipe of ${keys.length}`, goal: goals.plan }, rewind)
    await site.measure({ work: `undoing a wipe of ${keys.length}` }, () => rewind('--yes'))
  })
  await site.measure({ work: 'the console: the trash after that', goal: goals.page }, () =>
    site.request('/-/ui/trash?bucket=photos', { method: 'POST', body: '{}' }),
  )
}

/** The count of a bucket and the monthly check of the change index each take hours, so only their beginning is watched. @type {Step} */
export async function jobs(site, { seconds }) {
  const paths = site.disks.map((disk) => join(disk, 'changes/checked.json'))
  /** @param {number} checkedAtMs */
  const stopAndDate = async (checkedAtMs) => {
    await site.stop()
    for (const path of paths) writeFileSync(path, JSON.stringify({ checkedAtMs }))
  }
  await site.ensureRunning()
  await site.request('/-/ui/usage')
  await site.measure({ work: 'counting the bucket' }, () => delay(1e3 * seconds))
  await site.measure({ work: 'repair, until the shards are equal' }, () => site.repair())
  await site.measure({ work: 'compact' }, () => site.run('compact'))
  await stopAndDate(0)
  await site.start()
  await site.measure({ work: 'checking the change index' }, () => delay(1e3 * seconds))
  await stopAndDate(Date.now())
}

export const starts = { kill, restart, rest }
export const tasks = { pages, wipe }

/** @param {Site} site */
const markerOf = ({ root }) => join(root, 'deleted-since')

/** `work` must restore the photos. If it is interrupted, restoreDeleted() does that. @param {Site} site @param {string[]} keys @param {(time: string) => Promise<unknown>} work */
export async function whileDeleted(site, keys, work) {
  writeFileSync(markerOf(site), await site.delete([]))
  await work(await site.delete(keys))
  await site.request(`/photos/${keys.at(-1)}`)
  rmSync(markerOf(site))
}

/** @param {Site} site */
export async function restoreDeleted(site) {
  if (!existsSync(markerOf(site))) return
  await site.ensureRunning()
  await site.run('rewind', 'photos', '--to', readFileSync(markerOf(site), 'utf8'), '--yes')
  rmSync(markerOf(site))
}
