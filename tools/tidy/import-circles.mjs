// Finds imports that run in a circle. In every folder of a package's src, the files and subfolders must have an order in which
// each one imports only those below it. Pure.

import { posix } from 'node:path'

/** @typedef {import('./rules.mjs').SourceFile} SourceFile */
/** @typedef {import('./rules.mjs').Problem} Problem */

const source = /^(packages\/[^/]+\/src)\/.+\.tsx?$/
const relativeImport = /(?:\bfrom|\bimport\(?)\s*['"](\.[^'"]+)\.js['"]/g

/**
 * @typedef {object} Import
 * @property {string} from the file that imports
 * @property {number} line
 * @property {string} to
 */

/**
 * One problem for each circle, reported at one of its imports.
 *
 * @param {readonly SourceFile[]} files
 * @returns {Problem[]}
 */
export function findCircles(files) {
  /** By folder: what each of its entries imports from its other entries. @type {Map<string, Map<string, Import[]>>} */
  const folders = new Map()
  for (const each of files.flatMap(importsOf)) {
    const folder = commonFolder(each.from, each.to)
    const entries = folders.get(folder) ?? new Map()
    folders.set(folder, entries)
    const entry = entryOf(folder, each.from)
    entries.set(entry, [...(entries.get(entry) ?? []), each])
  }
  return [...folders].flatMap(([folder, entries]) => circlesIn(folder, entries))
}

/** @param {SourceFile} file @returns {Import[]} */
function importsOf({ path, text }) {
  if (!source.test(path)) return []
  return [...text.matchAll(relativeImport)].map((match) => ({
    from: path,
    line: text.slice(0, match.index).split('\n').length,
    to: posix.join(posix.dirname(path), `${match[1]}.ts`),
  }))
}

/** @param {string} one @param {string} other */
function commonFolder(one, other) {
  let folder = posix.dirname(one)
  while (!other.startsWith(`${folder}/`)) folder = posix.dirname(folder)
  return folder
}

/** The file or subfolder of `folder` that holds `path`. @param {string} folder @param {string} path */
function entryOf(folder, path) {
  return path
    .slice(folder.length + 1)
    .split('/', 1)
    .join('')
    .replace(/\.tsx$/, '.ts')
}

/**
 * @param {string} folder
 * @param {ReadonlyMap<string, readonly Import[]>} entries
 * @returns {Problem[]}
 */
function circlesIn(folder, entries) {
  /** @type {Problem[]} */
  const problems = []
  /** @type {Set<string>} */
  const done = new Set()
  /** @param {string} entry @param {readonly string[]} path */
  const visit = (entry, path) => {
    if (done.has(entry)) return
    for (const { from, line, to } of entries.get(entry) ?? []) {
      const next = entryOf(folder, to)
      const at = [...path, entry].indexOf(next)
      if (at === -1) visit(next, [...path, entry])
      else {
        const circle = [...[...path, entry].slice(at), next].join(' → ')
        problems.push({ path: from, line, message: `imports run in a circle: ${circle} in ${folder}` })
      }
    }
    done.add(entry)
  }
  for (const entry of entries.keys()) visit(entry, [])
  return problems
}
