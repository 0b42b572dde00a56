// `npm run bench:backup`: what one night costs on a target of 1, 10 and 44 TB, and with a larger change or budget.
import { randomBytes, randomUUID } from 'node:crypto'
import { copyFileSync, existsSync, linkSync, mkdirSync, readdirSync, readFileSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { workspaceRoot } from '../../setup/commands.mjs'
import { runBench } from '../run-bench.mjs'
import { single } from '../store/report/row.mjs'
import { runProgram } from '../store/servers/child.mjs'
import { growTarget } from './grow-target.mjs'

const megabyte = 1e6
const photoBytes = 200_000
const timeoutMs = 600_000
const bin = join(workspaceRoot, 'packages/store/bin/backpack.cjs')
const usageHook = fileURLToPath(new URL('../store/measure/report-usage.cjs', import.meta.url))

const nights = [
  { terabytes: 1, changeMb: 20, budgetMb: 20 },
  { terabytes: 10, changeMb: 20, budgetMb: 20 },
  { terabytes: 44, changeMb: 20, budgetMb: 20 },
  { terabytes: 44, changeMb: 200, budgetMb: 20 },
  { terabytes: 44, changeMb: 20, budgetMb: 200 },
]

await runBench({
  usage: 'npm run bench:backup -- [options]',
  footnote: `The target has 11 generations. Its new and its verified volumes are real, and the others are only entries in its manifests, so a
night that touched one would fail. A request is a file of the target that is opened or removed, or a folder that is listed.`,
  flags: {},
  parse: () => ({}),
  programs: () => [],
  async measure({ work, say }) {
    const [store, source, target] = [join(work, 'store'), join(work, 'source'), join(work, 'target')]
    const usageFile = join(work, 'usage')
    /** @param {string[]} args */
    const backUp = async (...args) => {
      const words = ['--require', usageHook, bin, 'backup', source, target, '--split', '--quiet', ...args]
      const startedMs = performance.now()
      await runProgram(process.execPath, words, timeoutMs, '.', {
        USAGE_FILE: usageFile,
        USAGE_FOLDER: target,
      })
      /** @type {{ peakBytes: number, cpuMs: number, requests: number }} */
      const usage = JSON.parse(readFileSync(usageFile, 'utf8'))
      return { ...usage, wallMs: performance.now() - startedMs }
    }
    await addPhotos({ store, source }, 280 * megabyte)
    await backUp()
    const lines = []
    for (const { terabytes, changeMb, budgetMb } of nights) {
      const key = `${terabytes} TB, ${changeMb} MB new, ${budgetMb} MB verified`
      growTarget({ source, target, sizeBytes: terabytes * 1e12, photoBytes })
      await addPhotos({ store, source }, changeMb * megabyte)
      const { wallMs, cpuMs, requests, peakBytes } = await backUp(`--verify-budget=${budgetMb * megabyte}`)
      say(`${key}: done`)
      lines.push(
        single({ key, work: `${key}: time`, unit: 'ms' }, wallMs),
        single({ key, work: `${key}: CPU time`, unit: 'ms' }, cpuMs),
        single({ key, work: `${key}: requests`, unit: 'requests' }, requests),
        single({ key, work: `${key}: peak memory`, unit: 'MiB' }, peakBytes / 2 ** 20),
      )
    }
    return { lines }
  },
})

/**
 * No store could open the synthetic volumes, so the source is another directory, with links to the real ones.
 * @param {{ store: string, source: string }} places @param {number} sizeBytes
 */
async function addPhotos({ store: path, source }, sizeBytes) {
  /** @type {typeof import('../../../packages/store/src/index.js')} */
  const { Store } = await import(pathToFileURL(join(workspaceRoot, 'packages/store/dist/index.js')).href)
  const store = await Store.open({ path, durability: 'os', volumeBytesMax: 50 * megabyte, reserveBytes: 0 })
  const photo = randomBytes(photoBytes)
  for (let doneBytes = 0; doneBytes < sizeBytes; doneBytes += photoBytes)
    await store.put(`${randomUUID()}.jpg`, photo)
  await store.close()
  mkdirSync(join(source, 'volumes'), { recursive: true })
  copyFileSync(join(path, 'store.json'), join(source, 'store.json'))
  for (const name of readdirSync(join(path, 'volumes'))) {
    const link = join(source, 'volumes', name)
    if (!existsSync(link)) linkSync(join(path, 'volumes', name), link)
    // A backup does not trust the time of a file that was written a moment ago.
    utimesSync(link, 1, 1)
  }
}
