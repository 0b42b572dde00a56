// The requests. Every contender gets the same names, in one flat folder for each kind of object.
import { hash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket } from '../gateway/system.mjs'
import { range } from '../lists.mjs'
/** @import { Contender } from './contenders.mjs' */

export const pageKeys = 1_000
/** How long the last requests of a run may take. */
const drainSeconds = 20

/**
 * Objects of one size, with the numbers first … first + count − 1.
 * @typedef {{ folder: string, bytes: number, first?: number, count: number }} Objects
 * @typedef {{ mode: 'put' | 'delete' | 'get' | 'miss' | 'download' | 'list', connections: number, seconds: number, requestsMax?: number, seed?: number, query?: Record<string, string>, isAnonymous?: boolean }} Plan
 */

/** A write uses each name once. @param {Pick<Plan, 'mode'>} plan */
export const isWrite = ({ mode }) => mode === 'put' || mode === 'delete'

/**
 * A load for wrk. It ends after `seconds`, after `requestsMax`, or when every object is uploaded or deleted.
 * @param {string} work @param {Pick<Contender, 'port' | 'role' | 'group'>} contender @param {Objects} objects @param {Plan} plan
 */
export function loadOf(work, { port, role, group }, { folder, bytes, first = 0, count }, plan) {
  const { mode, connections, seconds, requestsMax = isWrite(plan) ? count : 1e9, seed = first } = plan
  // Names are in no order, so that neighbours in a listing were not uploaded together.
  const suffix = mode === 'miss' ? 'png' : 'jpg'
  const names = range(count, first).map(
    (number) => `${folder}/${hash('md5', `${number}`).slice(0, 16)}.${suffix}`,
  )
  const method = mode === 'put' ? 'PUT' : mode === 'delete' ? 'DELETE' : 'GET'
  /** @param {string} name */
  const objectTarget = (name) => {
    if (role === 'bare') return `/${name}`
    const path = `/${bucket}/${name}`
    return plan.isAnonymous ? path : presign({ port, method, path, query: plan.query ?? {} })
  }
  /** @param {string} name */
  const pageTarget = (name) => {
    const query = { 'list-type': '2', 'max-keys': `${pageKeys}`, prefix: `${folder}/`, 'start-after': name }
    return presign({ port, method, path: `/${bucket}`, query })
  }
  const targets = mode === 'list' ? names.sort().slice(0, -pageKeys).map(pageTarget) : names.map(objectTarget)
  const path = join(work, 'targets')
  writeFileSync(path, `${targets.join('\n')}\n`)
  const args = [path, mode, seed, requestsMax, seconds, bytes, pageKeys]
  return /** @type {const} */ ({
    script: 'wrk-checked.lua',
    connections,
    isTls: group === 'https',
    seconds: seconds + drainSeconds,
    bytesPerAnswerMin: mode === 'download' ? bytes : 0,
    args,
  })
}
