// The commands and console views whose work follows the number of photos, or of deleted photos.
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { required } from '../lists.mjs'
/** @import { Site } from './site.mjs' */

const wipedRatio = 0.1

/**
 * Leaves the same photos in place.
 * @param {Site} site @param {(heading: import('../types.js').Heading, value: number, notes: string[]) => void} report
 */
export async function measureOwnerJobs(site, report) {
  const { directory, shape, run, command } = site
  /** @param {string} work @param {() => Promise<unknown>} task */
  async function measure(work, task) {
    const { cpuSeconds, seconds } = await site.measure(task)
    report({ key: 'jobs', work, unit: 'ms CPU' }, 1e3 * cpuSeconds, [`${seconds.toFixed(1)} s`])
  }
  /** @param {string} line */
  const measureLine = (line) => measure(`\`${line}\``, () => run(...line.split(' ')))
  /** @param {string} route @param {object} body */
  const call = async (route, body) =>
    JSON.parse(
      await site.request(`/-/ui/${route}?bucket=photos`, { method: 'POST', body: JSON.stringify(body) }),
    )
  const keys = site.fixture.keysOf(shape, 'plain', wipedRatio * shape.photos)
  const beside = (/** @type {string} */ name) => join(directory, '..', name)
  const [disk, output, backup] = [beside('disk-1'), beside('output'), beside('backup')]

  for (const line of [
    'list photos --long',
    'bucket check',
    'bucket orphans photos',
    'generate photos w=400',
    'repair --watch',
    `info photos/${required(keys[0])}`,
    `erased photos/${required(keys[0])}`,
    'compact --dry-run',
    'trash empty photos',
    'retention --keep-deleted 1d --dry-run',
    'trash list photos',
  ])
    await measureLine(line)
  await measure('`volumes`', () => command('volumes', disk))
  await measure('`check`', () => command('check', disk))
  await measure('`export`', () => run('export', 'photos', output))
  rmSync(output, { recursive: true })
  await measure('the first `backup`', () => command('backup', directory, backup))
  await measure('`restore`', () => command('restore', backup, output))
  await command('backup', directory, backup, '--forget')
  for (const path of [output, backup]) rmSync(path, { recursive: true, force: true })
  await measure('the console: the plan of a generation', () =>
    call('generation-plan', { prefix: '', variants: ['w=400'] }),
  )

  let time = ''
  await measure('a wipe of a tenth through S3', async () => (time = await site.delete(keys)))
  const wipe = { prefix: '', toMs: Date.parse(time) }
  await measure('`trash list` of the wipe', async () =>
    assert.equal(
      (await run('trash', 'list', 'photos', '--since', time)).trim().split('\n').length,
      keys.length,
    ),
  )
  await measure('the console: the trash', () => call('trash', {}))
  await measure('the console: the plan to undo the wipe', () => call('rewind-plan', wipe))
  await measure('the plan of `rewind`', () => run('rewind', 'photos', '--to', time))
  await measure('`rewind`', async () =>
    assert.equal(JSON.parse(await run('rewind', 'photos', '--to', time, '--yes')).restored, keys.length),
  )
}
