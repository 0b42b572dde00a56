// `node tools/tidy/main.mjs [directory]`: checks every file of the project against the rules, even if it is not committed yet.
// Prints `path:line message` for each problem. The exit code is 1 when there is one.

import { execFileSync } from 'node:child_process'
import { lstatSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { findCircles } from './import-circles.mjs'
import { findProblems } from './rules.mjs'
import { findStrayTestFolders } from './test-folders.mjs'

const root = process.argv[2] ?? dirname(dirname(dirname(fileURLToPath(import.meta.url))))
const listingBytesMax = 64 * 1024 * 1024

const paths = listFiles()
const files = paths.flatMap((path) => {
  const text = readText(path)
  return text === undefined ? [] : { path, text }
})
const problems = [
  ...files.flatMap(findProblems),
  ...findCircles(files),
  ...findStrayTestFolders(files.map(({ path }) => path)),
]
for (const { path, line, message } of problems) console.log(`${path}:${line} ${message}`)
console.log(`${paths.length} files, ${problems.length} problems`)
process.exitCode = problems.length === 0 ? 0 : 1

/** @returns {string[]} */
function listFiles() {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const listing = execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: listingBytesMax })
  return listing.split('\0').filter((path) => path !== '')
}

/**
 * The text of a file. Undefined for a binary file, a link, or a file whose deletion is not committed yet.
 *
 * @param {string} path
 */
function readText(path) {
  const absolute = join(root, path)
  if (!lstatSync(absolute, { throwIfNoEntry: false })?.isFile()) return undefined
  const bytes = readFileSync(absolute)
  return bytes.includes(0) ? undefined : bytes.toString('utf8')
}
