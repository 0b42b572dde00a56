// The requests. Every contender gets the same names, in one flat folder for each kind of object.
import { hash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket } from '../gateway/system.mjs'
import { range, required } from '../lists.mjs'
/** @import { Contender } from './contenders.mjs' */

export const pageKeys = 1_000
/** How long the last requests of a run may take. */
const drainSeconds = 20
/** A sample leaves out the neighbours of its objects, which the kernel may read ahead. */
const sampleStepMin = 10

/**
 * Objects of one size, with the numbers first … first + count − 1.
 * @typedef {{ folder: string, bytes: number, first?: number, count: number }} Objects
 * With `sample`, a load reads at most so many objects or pages, each once. They are evenly spaced, and the seed shifts them.
 * @typedef {{ mode: 'put' | 'delete' | 'get' | 'miss' | 'download' | 'list', connections: number, seconds: number, requestsMax?: number, seed?: number, sample?: number | undefined, query?: Record<string, string>, isAnonymous?: boolean }} Plan
 */

/** A write uses each name once. @param {Pick<Plan, 'mode'>} plan */
export const isWrite = ({ mode }) => mode === 'put' || mode === 'delete'

/** Names are in no order, so that neighbours in a listing were not uploaded together. @param {string} folder @param {number} number */
export const nameOf = (folder, number, suffix = 'jpg') =>
  `${folder}/${hash('md5', `${number}`).slice(0, 16)}.${suffix}`

/** A million names take seconds to sort. @type {Map<string, string[]>} */
const listings = new Map()

/** The names in the order of a listing. @param {Objects} objects */
export function listingOf({ folder, first = 0, count }) {
  const key = `${folder} ${first} ${count}`
  const names =
    listings.get(key) ??
    range(count, first)
      .map((number) => nameOf(folder, number))
      .sort()
  listings.set(key, names)
  return names
}

/** @param {number} port @param {string} folder @param {string} after */
export function pageTarget(port, folder, after) {
  const query = { 'list-type': '2', 'max-keys': `${pageKeys}`, prefix: `${folder}/`, 'start-after': after }
  return presign({ port, method: 'GET', path: `/${bucket}`, query })
}

/**
 * A load for wrk. It ends after `seconds`, after `requestsMax`, or when every object is uploaded or deleted, or the sample is read.
 * @param {string} work @param {Pick<Contender, 'port' | 'role' | 'group'>} contender @param {Objects} objects @param {Plan} plan
 */
export function loadOf(work, { port, role, group }, objects, plan) {
  const { folder, bytes, first = 0, count } = objects
  const { mode, connections, seconds, sample, seed = first } = plan
  const method = mode === 'put' ? 'PUT' : mode === 'delete' ? 'DELETE' : 'GET'
  /** @param {string} name */
  const objectTarget = (name) => {
    if (role === 'bare') return `/${name}`
    const path = `/${bucket}/${name}`
    return plan.isAnonymous ? path : presign({ port, method, path, query: plan.query ?? {} })
  }
  /** @param {number} at */
  const lineOf = (at) => {
    if (mode === 'list') {
      const names = listingOf(objects)
      return `${pageTarget(port, folder, required(names[at]))}\t${names[at + 1]} ${names[at + pageKeys]}`
    }
    const target = objectTarget(nameOf(folder, first + at, mode === 'miss' ? 'png' : 'jpg'))
    return sample === undefined ? target : `${target}\t${first + at}`
  }
  const [end, stepMin] = mode === 'list' ? [count - pageKeys, pageKeys] : [count, sampleStepMin]
  const targets = (sample === undefined ? range(end) : spread({ end, stepMin, sample, seed })).map(lineOf)
  const isOnce = isWrite(plan) || sample !== undefined
  const { requestsMax = isOnce ? targets.length : 1e9 } = plan
  const path = join(work, 'targets')
  writeFileSync(path, `${targets.join('\n')}\n`)
  const args = [path, mode, seed, requestsMax, seconds, bytes, pageKeys, isOnce ? 'once' : 'random']
  return /** @type {const} */ ({
    script: 'wrk-checked.lua',
    connections,
    isTls: group === 'https',
    seconds: seconds + drainSeconds,
    bytesPerAnswerMin: mode === 'download' ? bytes : 0,
    args,
  })
}

/** Evenly spaced numbers below `end`, shuffled alike for every contender. @param {Record<'end' | 'stepMin' | 'sample' | 'seed', number>} plan */
function spread({ end, stepMin, sample, seed }) {
  const step = Math.max(stepMin, Math.floor(end / sample))
  return range(Math.min(sample, Math.floor(end / step)))
    .map((at) => ({ number: at * step + (seed % step), rank: hash('md5', `${seed} ${at}`) }))
    .sort((one, other) => (one.rank < other.rank ? -1 : 1))
    .map(({ number }) => number)
}
