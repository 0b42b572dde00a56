// Does each task of the table on a site and on one with four times as many photos, and compares the counts.
import { keysOf, type OldServerShape, readStoreStats } from '@backpack/test-cluster/old-server'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { countNames, type Counts, Site } from './site.js'
import { allTasks, table } from './table.js'
import type { Task } from './tasks.js'

/** A count that follows the size of the site grows by a factor of 4. */
const factorMax = 1.5
/**
 * Covers what depends on timing, such as a delayed index block of the task before. One scan of the smallest site exceeds it many times. The
 * reads of child processes include their idle polling, so they are compared only if a task sets a limit.
 */
const noise: Counts = {
  records: 100,
  reads: 50,
  bytesRead: 200_000,
  bytesWritten: 100_000,
  bytesListed: 30_000,
  changeKeys: 2_500,
  childReads: Infinity,
}
const openMsMax = 1_800_000

/** Defines the tests. `shape` is that of the smaller site. */
export function compareSizes(shape: OldServerShape, stages: readonly Task['stage'][]): void {
  const root = commonTemporaryDirectory()
  let sites: Site[] = []
  const more = { volumes: 0, logBytes: 0 }

  /** Waits for both sites even if one fails, so that the next test finds them idle. */
  async function onBoth<Result>(work: (site: Site) => Promise<Result>): Promise<[Result, Result]> {
    const results = sites.map(work)
    await Promise.allSettled(results)
    return (await Promise.all(results)) as [Result, Result]
  }

  beforeAll(async () => {
    sites = [1, 4].map(
      (factor) => new Site(join(root, `${factor}`), { ...shape, photos: factor * shape.photos }),
    )
    const [small, large] = await onBoth(async (site) => {
      await site.open()
      const volumes = (await readStoreStats(site.directory)).flatMap((stats) => stats.volumes)
      return {
        volumes: volumes.length,
        logBytes: volumes.reduce((sum, { indexBytes }) => sum + indexBytes, 0),
      }
    })
    more.volumes = large.volumes - small.volumes
    more.logBytes = large.logBytes - small.logBytes
  }, openMsMax)

  afterAll(() => onBoth((site) => site.close()))

  test('the old server is intact, and has every kind of photo', async () => {
    const site = sites[0]!
    await site.run('backpack check disk-1')
    const photo = await site.request('GET', `/photos/${keysOf(shape, 'plain')[0]}`)
    for (const kind of ['moved', 'multipart'] as const)
      expect(await site.request('GET', `/photos/${keysOf(shape, kind)[0]}`)).toBe(photo)
    const linesOf = async (line: string) => (await site.run(line)).trim().split('\n').length
    const deleted = shape.photos * shape.deletedRatio
    expect(await linesOf('backpack list photos')).toBe(shape.photos - deleted)
    expect(await linesOf('backpack trash list photos --since 60h --json')).toBe(deleted)
    const variants = async () =>
      (await readStoreStats(site.directory)).reduce((sum, { sizes }) => sum + sizes.count, 0)
    await expect.poll(variants).toBeGreaterThanOrEqual(keysOf(shape, 'resized').length)
  })

  test('the table has every job of the running server', async () => {
    const names = (await sites[0]!.jobNames()).map((name) => `job ${name.replace(/:.*/, '')}`)
    expect(names.filter((name) => !(name in table))).toEqual([])
  })

  test('the counts show work that grows with the site', async () => {
    const work = async (site: Site) => {
      await site.run('backpack volumes disk-1')
      await site.run('backpack list photos')
      await site.run('backpack rewind photos/albums/ --to 1h')
      await site.run(`backpack backup ${site.directory} ${site.root}/backup --split`)
    }
    const [small, large] = await onBoth((site) => site.measure(() => work(site)))
    expect(grownCounts(small, large)).toEqual([
      'records',
      'reads',
      'bytesRead',
      'bytesWritten',
      'bytesListed',
      'changeKeys',
    ])
  })

  for (const { title, stage, prepare, allow } of allTasks().filter((task) => stages.includes(task.stage))) {
    test(title, async () => {
      const [small, large] = await onBoth(async (site) => site.measure(await prepare(site)))
      if (stage === 'restarting') await onBoth((site) => site.finishStart())
      const figures = countNames.map((name) => `${name} ${small[name]} → ${large[name]}`).join(', ')
      console.log(`${title}: ${figures}`)
      expect(grownCounts(small, large, allow?.(more)), figures).toEqual([])
    })
  }
}

function grownCounts(small: Counts, large: Counts, allowed: Partial<Counts> = {}): string[] {
  return countNames.filter(
    (name) => large[name] - small[name] > (allowed[name] ?? (factorMax - 1) * small[name] + noise[name]),
  )
}
