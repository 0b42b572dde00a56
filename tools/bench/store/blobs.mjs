// The blobs of the benchmark. Their names are hashed into xx/yy/ folders, and their bodies are pseudo-random but reproducible.
// The wrk scripts in load/ compute the same names from the same numbers.
import { createCipheriv } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { required } from '../lists.mjs'
/** @import { Pool, Session } from '../types.js' */

export const blobBytes = 20_480
export const bodyPoolSize = 256
export const folderCount = 65_536

/** The numbers of runs start this far apart, so that no two runs PUT the same name. */
export const runStride = 1_000_000

/** The multiplier is odd, so consecutive numbers visit every folder once before one comes twice. */
const folderMultiplier = 40_503

/** The name of blob `number`, such as `9e/37/u00000001.jpg` (19 bytes). @param {number} number */
export function blobName(number) {
  const folder = ((number * folderMultiplier) % folderCount).toString(16).padStart(4, '0')
  return `${folder.slice(0, 2)}/${folder.slice(2)}/u${String(number).padStart(8, '0')}.jpg`
}

/** A pool of pseudo-random bodies, the same in every run. */
export function makeBodyPool() {
  const cipher = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16))
  return Array.from({ length: bodyPoolSize }, () => cipher.update(Buffer.alloc(blobBytes)))
}

/** Writes the pool into a file for the wrk scripts, and returns its path. @param {Session} session */
export function writePool({ work, pool }) {
  writeFileSync(join(work, 'bodies'), Buffer.concat(pool))
  return join(work, 'bodies')
}

/** It begins with the blob's own name, so that a mix-up shows. @param {Pool} pool @param {number} number */
export function blobBody(pool, number) {
  const body = Buffer.from(required(pool[number % bodyPoolSize]))
  body.write(blobName(number), 0, 'latin1')
  return body
}
