// The house rules that neither the compiler nor the linter can check. Pure.

/**
 * @typedef {object} SourceFile
 * @property {string} path relative to the workspace, with forward slashes
 * @property {string} text
 *
 * @typedef {object} Problem
 * @property {string} path
 * @property {number} line 1 or more
 * @property {string} message
 *
 * @typedef {(file: SourceFile) => Problem[]} Rule
 */

const ownCode = /^(packages\/[^/]+\/(src|bin|test|examples)|tools|test-cluster)\//
const librarySource = /^packages\/([^/]+)\/src\//
const importPattern = /(?:\bfrom|\bimport\(?|\brequire\()\s*['"]([^'"]+)['"]/
const lockfile = /(^|\/)pnpm-lock\.yaml$/
const npmLockfile = /(^|\/)package-lock\.json$/

/** What each package may import of its siblings. The dependencies go one way. */
const siblingsAllowed = new Map([
  ['command-line', ['protocol', 'system']],
  ['protocol', []],
  ['system', ['protocol']],
  ['http-server', ['protocol', 'system']],
  ['images', ['protocol', 'system']],
  ['store-client', ['protocol', 'system']],
  ['transfer', ['command-line', 'protocol', 'system', 'store-client']],
  ['store', ['command-line', 'http-server', 'protocol', 'system', 'store-client', 'transfer']],
  ['cluster-model', ['protocol', 'system']],
  [
    'coordinator',
    [
      'cluster-model',
      'command-line',
      'console',
      'http-server',
      'images',
      'protocol',
      'system',
      'store-client',
      'transfer',
    ],
  ],
  ['replicator', ['cluster-model', 'command-line', 'http-server', 'protocol', 'system', 'store-client']],
  [
    'server',
    [
      'cluster-model',
      'command-line',
      'coordinator',
      'http-server',
      'protocol',
      'replicator',
      'store',
      'store-client',
      'system',
      'transfer',
    ],
  ],
])

/** All else that image processing may import. Nothing in the list speaks HTTP or opens a connection. */
const imageLibraries = new Set([
  ...['bmp-ts', 'exif-reader', 'file-type', 'jxl-oxide-wasm', 'sharp', 'thumbhash'],
  ...[
    'buffer',
    'child_process',
    'crypto',
    'events',
    'fs',
    'fs/promises',
    'module',
    'os',
    'path',
    'stream',
    'timers/promises',
    'worker_threads',
    'zlib',
  ].map((name) => `node:${name}`),
])

/** @type {readonly Rule[]} */
const rules = [
  checkUtilities,
  checkPostponedWork,
  checkSiblingImports,
  checkImageImports,
  checkZodImports,
  checkCombinedSignals,
  checkWaiting,
  checkSpreads,
  checkRegistryHosts,
  checkLocalPaths,
]

/**
 * @param {SourceFile} file
 * @returns {Problem[]}
 */
export function findProblems(file) {
  return rules.flatMap((rule) => rule(file))
}

/** @type {Rule} */
function checkUtilities({ path }) {
  const unnamed = /^(utils?|helpers?|misc|common)\.[cm]?[jt]s$/
  if (!ownCode.test(path) || !unnamed.test(baseName(path))) return []
  return [{ path, line: 1, message: 'name the file after what it does' }]
}

/** @type {Rule} */
function checkPostponedWork(file) {
  return grep(file, /\b(TO[D]O|FIX[M]E)\b/, ([word]) => `${word}: do it, or describe it in docs`)
}

/** @type {Rule} */
function checkSiblingImports(file) {
  const own = librarySource.exec(file.path)?.[1]
  if (own === undefined) return []
  const allowed = siblingsAllowed.get(own) ?? []
  const depth = file.path.split('/').length - 4
  const leavesSource = `^(\\.\\./){${depth + 1},}`
  return grep(file, importPattern, ({ 1: specifier = '' }) => {
    const sibling = /^@backpack\/([^/]+)/.exec(specifier)?.[1]
    if (sibling !== undefined && !allowed.includes(sibling)) return `${own} may not import ${specifier}`
    return new RegExp(leavesSource).test(specifier) ? `${specifier} leaves the package's src` : undefined
  })
}

/** @type {Rule} */
function checkImageImports(file) {
  if (!file.path.startsWith('packages/images/src/')) return []
  return grep(file, importPattern, ({ 1: specifier = '' }) =>
    /^(\.|@backpack\/)/.test(specifier) || imageLibraries.has(specifier)
      ? undefined
      : `images may not import ${specifier}`,
  )
}

/** The bundler keeps all of an exported object: for `z`, every language that zod speaks. @type {Rule} */
function checkZodImports(file) {
  return grep(file, /^import \{.*\bz\b.*\} from 'zod'/, () => "write import * as z from 'zod'")
}

/** @type {Rule} */
function checkCombinedSignals(file) {
  if (!librarySource.test(file.path) || baseName(file.path) === 'any-signal.ts') return []
  return grep(
    file,
    /AbortSignal\.any\(/,
    () => 'use anySignal(), because AbortSignal.any() hides the sources from noteProgress()',
  )
}

/** @type {Rule} */
function checkWaiting(file) {
  if (!librarySource.test(file.path) || baseName(file.path) === 'waiting.ts') return []
  return grep(
    file,
    /\bsetTimeout\b.* from 'node:timers\/promises'/,
    () => 'use sleep(), pollUntil() or Backoff of @backpack/system',
  )
}

/** @type {Rule} */
function checkSpreads(file) {
  if (!librarySource.test(file.path)) return []
  return grep(file, /(?<!\{)\.\.\.\{/, () => 'write the fields without a spread, one on each line')
}

/** @type {Rule} */
function checkRegistryHosts(file) {
  if (lockfile.test(file.path)) {
    return grep(file, /tarball:|https?:\/\//, () => 'the lockfile names where a package came from')
  }
  if (npmLockfile.test(file.path)) {
    return grep(file, /"resolved":/, () => 'the lockfile names where a package came from')
  }
  const host = /\bregistry\.(?!test\.ts)[a-z0-9-]+\.[a-z]+|\bnpm\.pkg\.github\b|^\s*(@[\w-]+:)?registry\s*=/i
  return grep(file, host, () => 'no registry addresses: they belong to the machine')
}

/** @type {Rule} */
function checkLocalPaths(file) {
  const path = /(?<![\w.~/-])\/(work|root|home\/[\w.-]+|Users\/[\w.-]+)\//
  return grep(file, path, ([found]) => `${found} exists on one machine only`)
}

/**
 * One problem for each line that matches, unless `describe` returns undefined for it.
 *
 * @param {SourceFile} file
 * @param {RegExp} pattern
 * @param {(match: RegExpExecArray) => string | undefined} describe
 * @returns {Problem[]}
 */
function grep({ path, text }, pattern, describe) {
  return text.split('\n').flatMap((content, index) => {
    const match = pattern.exec(content)
    const message = match === null ? undefined : describe(match)
    return message === undefined ? [] : [{ path, line: index + 1, message }]
  })
}

/** @param {string} path */
function baseName(path) {
  return path.slice(path.lastIndexOf('/') + 1)
}
