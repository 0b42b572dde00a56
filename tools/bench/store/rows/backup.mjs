// `backpack backup` of a store beside `cp` with a sync, a run without changes, and its memory with small and large photos.
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { workspaceRoot } from '../../../setup/commands.mjs'
import { repeat } from '../../lists.mjs'
import { syncDisks } from '../measure/memory.mjs'
import { compare, single } from '../report/row.mjs'
import { runProgram } from '../servers/child.mjs'
/** @import { Measure } from '../../types.js' */

const mebibyte = 2 ** 20
export const backupBytes = 3072 * mebibyte
const timeoutMs = 600_000
const bin = join(workspaceRoot, 'packages/store/bin/backpack.cjs')
const usageHook = fileURLToPath(new URL('../measure/report-usage.cjs', import.meta.url))

/** @type {Measure} */
export async function measureBackup({ work, runs }, scope) {
  const directory = scope.directory(join(work, 'backup'))
  const [source, target, usageFile] = [
    join(directory, 'store'),
    join(directory, 'target'),
    join(directory, 'usage'),
  ]
  /** @param {string} program @param {string[]} args */
  const timed = async (program, args) => {
    syncDisks()
    const startedMs = performance.now()
    await runProgram(program, args, timeoutMs)
    return { megabytesPerSecond: backupBytes / 1e3 / (performance.now() - startedMs) }
  }
  const backUp = async () => {
    const args = [
      `USAGE_FILE=${usageFile}`,
      process.execPath,
      '--require',
      usageHook,
      bin,
      'backup',
      source,
      target,
      '--quiet',
    ]
    const rate = await timed('env', args)
    /** @type {{ peakBytes: number, volumeOpens: number }} */
    const usage = JSON.parse(readFileSync(usageFile, 'utf8'))
    return { ...rate, ...usage }
  }
  const removeTarget = () => rmSync(target, { recursive: true, force: true })

  await fill(source, 200_000)
  const rounds = await repeat(runs, async () => {
    removeTarget()
    const theirs = await timed('sh', [
      '-c',
      'cp -r --reflink=never "$0" "$1" && sync -f "$1"',
      source,
      target,
    ])
    removeTarget()
    return { theirs, ours: await backUp() }
  })
  const unchanged = await backUp()
  removeTarget()
  await fill(source, 512 * mebibyte)
  const large = await backUp()
  const key = 'backup'
  const results = { ours: rounds.map(({ ours }) => ours), theirs: rounds.map(({ theirs }) => theirs) }
  const smallPeakBytes = Math.max(...results.ours.map(({ peakBytes }) => peakBytes))
  const first = {
    key,
    work: 'first backup of 3 GiB in photos of 200 KB',
    unit: 'MB/s',
    field: 'megabytesPerSecond',
  }
  return [
    compare({ ...first, goal: { least: 0.5 } }, results, 'cp and sync'),
    single(
      { key, work: 'volumes that a run without changes opens', unit: 'files', goal: { most: 0 } },
      unchanged.volumeOpens,
    ),
    single({ key, work: 'peak memory with photos of 200 KB', unit: 'MiB' }, smallPeakBytes / mebibyte),
    single({ key, work: 'peak memory with photos of 512 MiB', unit: 'MiB' }, large.peakBytes / mebibyte),
  ]
}

/** @param {string} path @param {number} photoBytes */
async function fill(path, photoBytes) {
  rmSync(path, { recursive: true, force: true })
  /** @type {typeof import('../../../../packages/store/src/index.js')} */
  const { Store } = await import(pathToFileURL(join(workspaceRoot, 'packages/store/dist/index.js')).href)
  const store = await Store.open({ path, durability: 'os', blobBytesMax: 2 ** 30 })
  const chunk = randomBytes(Math.min(photoBytes, mebibyte))
  for (let number = 0; number * photoBytes < backupBytes; number++) {
    const body = Readable.from(Array.from({ length: photoBytes / chunk.length }, () => chunk))
    await store.put(`photos/${number}.jpg`, body, { sizeBytes: photoBytes })
  }
  await store.close()
  // A backup does not trust the time of a file that was written a moment ago.
  for (const name of readdirSync(join(path, 'volumes'))) utimesSync(join(path, 'volumes', name), 1, 1)
}
