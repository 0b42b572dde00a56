// The owner's jobs. Each leaves the same photos in place, so it can be repeated, also with another build.
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { get } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { makePhoto } from '../images/system.mjs'
import { range } from '../lists.mjs'
import { keysForSteps } from '../scale/photos.mjs'
import { backUp, loseDisk, targetOf, untilCurrent } from '../scale/recovery.mjs'
import { whileDeleted } from '../scale/year.mjs'
/** @import { Site } from '../scale/site.mjs' */

/**
 * A job calls `measure` for each part that is a row. With `isNew`, release 1.6.0 does not have it.
 * @typedef {(work: string, task: () => Promise<unknown>) => Promise<void>} Measure
 * @typedef {{ isNew?: boolean, run(site: Site, measure: Measure): Promise<void> }} Job
 */

const pauseMs = 10_000
const deletedRatio = 0.02
const gallery = { folder: 'photos/gallery/', photos: 40, variants: 6 }
/** An entry has at least an extended header, its own header and its data. */
const entryBytesMin = 4 * 512

/** @type {Record<string, Job>} */
export const jobs = {
  none: { isNew: true, run: (_, measure) => measure('no job', () => delay(pauseMs)) },

  scan: { isNew: true, run: (site, measure) => measure('a scan', () => scan(site)) },

  generate: {
    isNew: true,
    run(site, measure) {
      // Earlier runs have generated other variants.
      const variants = range(gallery.variants, 1).map(
        (at) => `w=${200 * at + randomInt(200)}&q=${randomInt(60, 90)}`,
      )
      return measure(`generating ${gallery.photos * gallery.variants} variants`, () =>
        site.run('generate', gallery.folder, ...variants, '--yes'),
      )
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

  // It comes last, because every start within a day reads these changes for the mass deletion alarm.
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
}

/** Uploads the photos of 12 megapixels for the generation, unless the site has them. @param {Site} site */
export async function fillGallery(site) {
  const paths = range(gallery.photos).map((number) => `/${gallery.folder}${number}.jpg`)
  if (
    await site.request(`${paths.at(-1)}`, { method: 'HEAD' }).then(
      () => true,
      () => false,
    )
  )
    return
  const body = new Uint8Array(await makePhoto())
  for (const path of paths) await site.request(path, { method: 'PUT', body })
}

/** It parses nothing, so that the reader leaves the cores to the server. @param {Site} site */
async function scan({ port, shape }) {
  /** @type {import('node:http').IncomingMessage} */
  const response = (await once(get(`http://127.0.0.1:${port}/photos?scan`), 'response'))[0]
  assert.equal(response.headers['content-type'], 'application/x-tar')
  let [sizeBytes, tail] = [0, Buffer.alloc(0)]
  for await (const chunk of response) {
    sizeBytes += chunk.length
    tail = Buffer.concat([tail, chunk.subarray(-entryBytesMin)]).subarray(-entryBytesMin)
  }
  assert.ok(
    tail.includes('.backpack-scan/end') && sizeBytes >= shape.photos * entryBytesMin,
    'The scan is incomplete',
  )
}
