// The row `repair`: what it costs to compare two disks, and to repair deletes that only one of them has.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { range, required } from '../lists.mjs'
/** @import { Site } from './site.mjs' */

/** @typedef {typeof import('../store/engine/engine-parts.js')} Parts */

const differences = 100
const cases = /** @type {const} */ ([
  [undefined, 'comparing equal disks'],
  ['plain', `repairing ${differences} scattered differences`],
  ['moved', `repairing ${differences} differences among moved photos`],
])

/**
 * Needs a running server, and restores what it deletes.
 * @param {Site} site @param {Parts} parts @param {(heading: import('../types.js').Heading, value: number) => void} report
 */
export async function measureRepairs(site, parts, report) {
  const { bytes: logBytes } = await site.logs()
  for (const [kind, work] of cases) {
    const time = await site.delete([])
    if (kind !== undefined) await deleteOnOneDisk(site, parts, site.fixture.keysOf(site.shape, kind))
    const { cpuSeconds, megabytes } = await site.measure(() => site.run('repair', '--watch'))
    const { equal, deleted } = readZnode(site, '/repair-state/1').last
    assert.deepEqual({ equal, deleted }, { equal: true, deleted: kind === undefined ? 0 : differences })
    report({ key: 'repair', work, unit: '× the logs', goal: { most: 10 } }, (megabytes * 1e6) / logBytes)
    report({ key: 'repair', work, unit: 's CPU' }, cpuSeconds)
    report(
      { key: 'repair', work: `anonymous memory after ${work}`, unit: 'MiB' },
      site.anonymousBytes() / 2 ** 20,
    )
    if (kind !== undefined) await site.run('rewind', 'photos', '--to', time, '--yes')
  }
}

/** The disks take turns, so that each lacks something. @param {Site} site @param {Parts} parts @param {string[]} keys */
async function deleteOnOneDisk(site, { Secret, signDaemonRequest }, keys) {
  const { namespace } = readZnode(site, '/buckets-map').buckets.photos
  const stores = Object.values(readZnode(site, '/servers-map'))
  const secret = new Secret(readFileSync(join(site.directory, 'cluster-secret'), 'utf8').trim())
  const step = Math.floor(keys.length / differences)
  assert.ok(step > 0, 'The server has too few photos for the row repair')
  // A rewind has given the photos of an earlier run new versions.
  const first = Math.floor(Math.random() * step)
  for (const at of range(differences)) {
    const { port, store_uuid: storeUuid } = stores[at % stores.length]
    const target = `/-/b/${namespace}/${required(keys[first + at * step])}`
    const version = (BigInt(Date.now()) << 16n).toString(16).padStart(16, '0')
    const request = { method: 'DELETE', target, version, storeUuid, sizeBytes: 0 }
    const signature = signDaemonRequest(secret, { ...request, checksum: undefined, contentType: undefined })
    const headers = {
      'X-Backpack-Version': version,
      'X-Backpack-Protocol': '2',
      'X-Backpack-Signature': signature,
    }
    const response = await fetch(`http://127.0.0.1:${port}${target}`, { method: 'DELETE', headers })
    assert.ok(response.ok, await response.text())
  }
}

/** @param {Site} site @param {string} path */
function readZnode({ directory }, path) {
  return JSON.parse(JSON.parse(readFileSync(join(directory, 'cluster.json'), 'utf8')).nodes[path].text)
}
