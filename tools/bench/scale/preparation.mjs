// The steps that create the site. A later build measures the same site, and does not repeat them.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { sum } from '../lists.mjs'
import { listFiles } from '../store/measure/memory.mjs'
import { keyOf } from './photos.mjs'
import { statsPollMs } from './site.mjs'
/** @import { Site } from './site.mjs' */

/** @param {Site} site */
export async function fill(site) {
  const startedMs = performance.now()
  await site.fill()
  site.note({ work: 'filling the disks offline', unit: 's' }, (performance.now() - startedMs) / 1e3)
}

/** A restored server does the same work. If this step was interrupted, its figures cover only the rest. @param {Site} site */
export async function index(site) {
  /** @param {string} path */
  const untilServed = (path) => site.until(path, () => site.request(path).then(() => true), statsPollMs)
  site.launch()
  await untilServed(`/photos/${keyOf(0)}`)
  site.say(`  For the progress, run: backpack status --file ${site.directory}`)
  await site.measure({ work: 'building the indexes, until ready', clients: 'sparse' }, () =>
    untilServed('/-/ready'),
  )
  await site.measure({ work: 'the rest of the indexes', clients: 'sparse' }, () => site.untilIndexed())
  await site.stop()
  for (const folder of ['names', 'changes']) {
    const files = site.disks.flatMap((disk) => listFiles(join(disk, folder, 'level')))
    const bytes = sum(files.map((path) => statSync(path).size)) / site.shape.photos / site.shape.copies
    site.note({ work: `the index of ${folder}, for each copy of a photo`, unit: 'bytes' }, bytes)
  }
}
