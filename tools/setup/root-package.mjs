// Derives what the root package.json repeats of the others: the commands and dependencies of all published packages. Package
// managers install Backpack from its repository by that file alone (docs/design/decisions.md#the-root-package).

import { readFileSync, readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { workspaceRoot } from './commands.mjs'
import { listPackages, readManifest } from './workspace.mjs'

/** @typedef {import('./workspace.mjs').Ranges} Ranges */

/** These build the packages in a clone, which has only the dependencies of the root. */
const buildTools = ['@types/node', 'rolldown', 'rolldown-plugin-dts', 'tsup', 'typescript']
const importPattern = /(?:\bfrom|\bimport\(?|\brequire\()\s*['"]((?:@[\w.-]+\/)?[\w-][\w.-]*)/g

/** The sections of the root package.json that follow from the packages. */
export function deriveRootPackage() {
  const packages = listPackages()
  const published = packages.filter((each) => each.published)
  const tools = readManifest(join(workspaceRoot, 'tools'))
  const dependencies = merge(published.map((each) => each.dependencies))
  const optionalDependencies = merge(published.map((each) => each.optionalDependencies))
  const known = merge([tools, ...packages].map((each) => each.devDependencies))
  const bundled = packages.flatMap(({ folder }) => listImports(join(folder, 'src')))
  const needed = new Set([
    ...buildTools,
    ...bundled.filter((name) => name in known && !name.startsWith('@backpack/')),
  ])
  const runtime = { ...dependencies, ...optionalDependencies }
  return {
    packageManager: `pnpm@${tools.devDependencies?.['pnpm']}`,
    bin: merge(published.map(commandsOf)),
    dependencies,
    optionalDependencies,
    devDependencies: Object.fromEntries(
      Object.entries(known).filter(([name]) => needed.has(name) && !(name in runtime)),
    ),
  }
}

/** @param {{ folder: string, bin?: Record<string, string> }} workspacePackage */
function commandsOf({ folder, bin = {} }) {
  return Object.fromEntries(
    Object.entries(bin).map(([name, path]) => [name, relative(workspaceRoot, join(folder, path))]),
  )
}

/**
 * Sorted by name, as package managers write them.
 * @param {readonly (Ranges | undefined)[]} parts
 * @returns {Ranges}
 */
function merge(parts) {
  const all = parts.flatMap((part) => Object.entries(part ?? {}))
  return Object.fromEntries(all.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** The packages that the files of a folder import. @param {string} folder */
function listImports(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.tsx?$/.test(name),
  )
  return names.flatMap((name) =>
    [...readFileSync(join(folder, name), 'utf8').matchAll(importPattern)].map(([, found = '']) => found),
  )
}
