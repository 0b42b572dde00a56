// `npm run bench:scale`: an owner's year on a site with a hundred million photos, through the installed package on default options.
import { hash } from 'node:crypto'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { packRelease } from '../../setup/pack-published.mjs'
import { SetupError } from '../../setup/setup-error.mjs'
import { ensureRoom } from '../room.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { buildEngineParts } from '../store/engine/build-parts.mjs'
import { runProgram } from '../store/servers/child.mjs'
import { largeBytes } from './photos.mjs'
import { fill, index } from './preparation.mjs'
import { https, rates } from './rates.mjs'
import { mountDisks, recovery } from './recovery.mjs'
import { defineSite } from './site.mjs'
import { jobs, restoreDeleted, starts, tasks } from './year.mjs'
/** @import { Line } from '../types.js' */

/** @typedef {Record<string, { build: string, lines: Line[], failures: string[] }>} Results by step */

const preparation = { fill, index }
/** @type {Record<string, import('./year.mjs').Step>} */
const steps = { ...preparation, ...starts, rates, ...tasks, jobs, https, ...recovery }
/** For each copy of a photo, with its share of the deleted photos and the indexes. */
const bytesPerPhoto = { disk: 480, memory: 30 }
const installMsMax = 600_000
const flags = {
  photos: '100000000',
  large: '20000',
  shards: '3',
  copies: '1',
  seconds: '120',
  directory: undefined,
  only: undefined,
  program: undefined,
}

await runBench({
  usage: `Usage: npm run bench:scale -- [options]
  --photos N        photos of the site, without the deleted ones (${flags.photos}, which need 52 GB of disk)
  --large N         so many of them have 200 KB, and the others have 4 bytes (${flags.large})
  --shards N        (${flags.shards})
  --copies N        disks in each shard (${flags.copies}); 2 adds the steps ${Object.keys(recovery).join(',')}
  --seconds N       how long a job that takes hours is watched, and the server at rest (${flags.seconds})
  --directory DIR   keep the site and its figures here; the next run continues with the steps that this build has not finished
  --only STEPS      run or repeat some of ${Object.keys(steps).join(',')}
  --program FILE    measure this \`backpack\`, instead of packing and installing the checkout`,
  footnote: `Most photos have 4 bytes and names of 13 characters. For every 20 photos, one more was deleted.
CPU time and anonymous memory cover the server, its child processes and the command. The CPU time includes the clients' requests.`,
  flags,
  parse: (values) => ({
    photos: wholeNumber(values, 'photos', 100_000, 1e9),
    large: wholeNumber(values, 'large', 1, Number(values['photos']) / 20),
    shards: wholeNumber(values, 'shards', 1, 12),
    copies: wholeNumber(values, 'copies', 1, 2),
    seconds: wholeNumber(values, 'seconds', 1, 86_400),
    only: values['only'] === undefined ? undefined : rowOptions(values, steps).only,
    program: values['program'],
  }),
  programs: () => ['openssl'],
  async measure({ photos, large, shards, copies, seconds, only, program, work, say }) {
    const { bin, build } =
      program === undefined ? await install(work) : { bin: resolve(program), build: program }
    const root = join(work, `site-${photos}-${large}-${shards}x${copies}`)
    const resultsPath = join(root, 'results.json')
    /** @type {Results} */
    const results = existsSync(resultsPath) ? JSON.parse(readFileSync(resultsPath, 'utf8')) : {}
    const counts = (/** @type {string} */ key) =>
      key in results && (key in preparation || results[key]?.build === build)
    const isDue = (/** @type {string} */ key) =>
      !counts(key) || (!(key in preparation) && results[key]?.failures.length !== 0)
    const possible = Object.entries(steps).filter(([key]) => copies > 1 || !(key in recovery))
    requirePossible(
      only ?? [],
      possible.map(([key]) => key),
      results,
    )
    if (!counts('fill'))
      ensureRoom(work, {
        memoryBytes: 1e9 + copies * photos * bytesPerPhoto.memory,
        // The steps of the recovery need room for a backup and for one more copy.
        diskBytes: (copies > 1 ? copies + 2 : 1) * (photos * bytesPerPhoto.disk + large * largeBytes),
      })
    /** @type {Results[string]} */
    let current
    /** @type {import('./site.mjs').Setting} */
    const setting = {
      bin,
      say,
      partsPath: await buildEngineParts(work),
      report(line) {
        say(
          [
            `  ${line.work}: ${line.ours.toFixed(2)} ${line.unit}${line.against ? ` (${line.value.toFixed(2)})` : ''}`,
            ...line.notes,
          ].join('; '),
        )
        current.lines.push(line)
      },
      fail(reason) {
        say(`  FAILED: ${reason}`)
        current.failures.push(reason)
      },
    }
    const site = await defineSite(setting, root, { photos, large, shards, copies })
    try {
      mountDisks(site)
      await restoreDeleted(site)
      for (const [key, step] of possible.filter(([key]) => only?.includes(key) ?? isDue(key))) {
        say(`\n• ${key}`)
        current = { build, lines: [], failures: [] }
        await step(site, { seconds })
        results[key] = current
        writeFileSync(`${resultsPath}.new`, JSON.stringify(results))
        renameSync(`${resultsPath}.new`, resultsPath)
      }
    } finally {
      await site.stop()
    }
    const shown = Object.entries(results).filter(([key]) => counts(key))
    return {
      lines: shown.flatMap(([key, result]) =>
        result.lines.map((line) => ({
          ...line,
          key,
          ...(result.build !== build && { against: 'an earlier build' }),
        })),
      ),
      failures: shown.flatMap(([key, { failures }]) => failures.map((reason) => ({ key, reason }))),
    }
  },
})

/** Packs the checkout, and installs it as a user would. The build is named by the hash of its tarball. @param {string} work */
async function install(work) {
  const folder = join(work, 'installed')
  rmSync(folder, { recursive: true, force: true })
  const tarball = await packRelease(folder)
  writeFileSync(join(folder, 'package.json'), '{}')
  await runProgram('npm', ['install', '--no-audit', '--prefer-offline', tarball], installMsMax, folder)
  return { bin: join(folder, 'node_modules/.bin/backpack'), build: hash('sha256', readFileSync(tarball)) }
}

/** Throws unless the steps of --only can run. @param {string[]} only @param {string[]} possible @param {Results} results */
function requirePossible(only, possible, results) {
  for (const key of only) {
    if (!possible.includes(key)) throw new SetupError(`The step ${key} needs two copies.`, 'Add --copies 2.')
    if (key in preparation && key in results)
      throw new SetupError(`The step ${key} is finished.`, 'To begin again, use another --directory.')
    const earlier = possible.slice(0, possible.indexOf(key))
    const missing = earlier.find((step) => step in preparation && !(step in results) && !only.includes(step))
    if (missing !== undefined)
      throw new SetupError(
        `The step ${key} needs the step ${missing}.`,
        'Run that step first, with the same options.',
      )
  }
}
