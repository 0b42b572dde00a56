// The requests of the load generator, one on each line: the target, and a tab before each header.
import { writeFileSync } from 'node:fs'
import { blobName } from '../store/blobs.mjs'
import { signLink } from '@backpack/coordinator/client'
import { guardedShard, openShard, token, user } from './system.mjs'

/** Longer than any run, including repeated rounds. */
const validSeconds = 86_400

/** @typedef {(number: number, line: number) => string} LineOf takes the number in the name of a blob, and that of its line */

/** @satisfies {Record<string, LineOf>} */
export const lineOf = {
  plainGet: (number) => `/${openShard}:${blobName(number)}`,
  plainPut: (number) => `/${blobName(number)}\tX-Backpack-Shard: ${openShard}`,
  openGet: (number) => `/get/${openShard}/${blobName(number)}`,
  linkGet: (number) => signedLink('GET', `/get/${guardedShard}/${blobName(number)}`),
  headerGet: (number) => withHeader(signedLink('GET', `/get/${guardedShard}/${blobName(number)}`)),
  linkPut: (number) => signedLink('PUT', `/upload/${guardedShard}/${blobName(number)}`),
  headerPut: (number) => withHeader(signedLink('PUT', `/upload/${guardedShard}/${blobName(number)}`)),
}

/** @param {string} path @param {{ line: LineOf, first?: number, count: number }} blobs */
export function writeTargets(path, { line, first = 0, count }) {
  const lines = Array.from({ length: count }, (_, index) => `${line(first + index, index)}\n`)
  writeFileSync(path, lines.join(''))
}

/** @param {'GET' | 'PUT'} method @param {string} path */
function signedLink(method, path) {
  const expiresAtSeconds = Math.floor(Date.now() / 1000) + validSeconds
  return signLink({ method, path, user, token, expiresAtSeconds })
}

/** The signature covers the rest of the query. So it may stand in a header instead. @param {string} link */
function withHeader(link) {
  const [target, signature] = link.split('&signature=')
  return `${target}\tAuthorization: Backpack ${user}:${signature}`
}
