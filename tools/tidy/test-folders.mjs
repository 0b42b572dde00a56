// Finds folders of tests that have no counterpart in their package's src. Pure.

import { posix } from 'node:path'

/** @typedef {import('./rules.mjs').Problem} Problem */

const inTestFolder = /^(packages\/[^/]+)\/test\/(.+)\/[^/]+$/
/** These hold what is shared, and suites that span a whole package. */
const exempt = /^(helpers|fixtures|faults)(\/|$)/

/**
 * One problem for each such folder, reported at one of its files.
 *
 * @param {readonly string[]} paths
 * @returns {Problem[]}
 */
export function findStrayTestFolders(paths) {
  /** @type {Set<string>} */
  const folders = new Set()
  for (const path of paths)
    for (let folder = posix.dirname(path); folder !== '.'; folder = posix.dirname(folder)) folders.add(folder)
  /** @type {Map<string, Problem>} */
  const problems = new Map()
  for (const path of paths) {
    const [, root, folder] = inTestFolder.exec(path) ?? []
    if (folder === undefined || exempt.test(folder)) continue
    const source = `${root}/src/${folder}`
    if (!folders.has(source))
      problems.set(source, { path, line: 1, message: `test folders mirror src, and there is no ${source}` })
  }
  return [...problems.values()]
}
