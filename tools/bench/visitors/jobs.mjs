// The owner's jobs. Each leaves the same photos in place, so it can be repeated, also with another build.
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { keysForSteps } from '../scale/photos.mjs'
import { backUp, loseDisk, targetOf, untilCurrent } from '../scale/recovery.mjs'
import { whileDeleted } from '../scale/year.mjs'
/** @import { Site } from '../scale/site.mjs' */

/**
 * A job calls `measure` for each part that is a row. With `isNew`, release 1.6.0 does not have it.
 * @typedef {(work: string, task: () => Promise<unknown>) => Promise<void>} Measure
 * @typedef {{ isNew?: boolean, run(site: Site, measure: Measure): Promise<void> }} Job
 */

const restMs = 10_000
const deletedRatio = 0.02

/** @type {Record<string, Job>} */
export const jobs = {
  none: { isNew: true, run: (_, measure) => measure('no job', () => delay(restMs)) },

  trash: {
    async run(site, measure) {
      const keys = keysForSteps(site.shape, Math.floor(deletedRatio * site.shape.photos))
      await whileDeleted(site, keys, async (time) => {
        await measure(`listing a trash of ${keys.length}`, async () => {
          const listing = await site.run('trash', 'list', 'photos', '--since', time)
          assert.equal(listing.match(/\.jpg"/g)?.length, keys.length)
        })
        await measure(`a rewind of ${keys.length}`, async () => {
          const { restored } = JSON.parse(await site.run('rewind', 'photos', '--to', time, '--yes'))
          assert.equal(restored, keys.length)
        })
      })
    },
  },

  backup: {
    async run(site, measure) {
      const remove = () => rmSync(targetOf(site), { recursive: true, force: true })
      remove()
      await measure('the first backup', () => backUp(site)).finally(remove)
    },
  },

  refill: {
    async run(site, measure) {
      const disk = await loseDisk(site)
      await measure('a refill', async () => {
        await site.run('disk', 'replace', disk, disk, '--force')
        await site.repair()
      })
      await untilCurrent(site, 500)
    },
  },
}
