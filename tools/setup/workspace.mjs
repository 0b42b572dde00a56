// The packages of the workspace, what their package.json says, and the tools.

import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { mustRun, workspaceRoot } from './commands.mjs'

/**
 * @typedef {Record<string, string>} Ranges by the name of a package
 *
 * @typedef {object} Manifest the fields of a package.json that are read here
 * @property {string} name
 * @property {string} [version]
 * @property {string} [license]
 * @property {boolean} [private]
 * @property {object} [exports]
 * @property {string[]} [files]
 * @property {Record<string, string>} [bin]
 * @property {Record<string, string>} [scripts]
 * @property {Ranges} [dependencies]
 * @property {Ranges} [optionalDependencies]
 * @property {Ranges} [devDependencies]
 */

/** The packages below packages/, with their absolute folders. */
export function listPackages() {
  const parent = join(workspaceRoot, 'packages')
  const folders = readdirSync(parent).map((name) => join(parent, name))
  return folders
    .filter((folder) => existsSync(join(folder, 'package.json')))
    .map((folder) => ({ folder, ...readManifest(folder) }))
    .map((each) => ({ ...each, published: each.private !== true }))
}

/** The entries of the daemons that only @backpack/server imports. They are not published, so no package.json lists them. */
export const internalEntries = [
  '@backpack/coordinator/core',
  '@backpack/coordinator/internal',
  '@backpack/replicator/internal',
  '@backpack/store/internal',
]

/** The source file of a package of the workspace, or of one of its entries. @param {string} specifier */
export function sourceOf(specifier) {
  const { paths } = JSON.parse(
    readFileSync(join(workspaceRoot, 'tsconfig.base.json'), 'utf8'),
  ).compilerOptions
  return join(workspaceRoot, paths[specifier][0])
}

/** The path of a tool such as `tsc`. @param {string} name */
export function findTool(name) {
  return join(workspaceRoot, 'node_modules', '.bin', name)
}

/**
 * The script behind a tool, which Node can run on any system. On Windows, what findTool() returns needs a shell.
 * @param {string} name @param {string} [packageName]
 */
export function findToolScript(name, packageName = name) {
  const folder = join(workspaceRoot, 'node_modules', packageName)
  return join(folder, readManifest(folder).bin?.[name] ?? '')
}

/** Builds what has changed. Throws SetupError. */
export function buildWorkspace() {
  const PATH = [dirname(findTool('turbo')), process.env['PATH']].join(delimiter)
  const env = { PATH, TURBO_TELEMETRY_DISABLED: '1' }
  return mustRun('The build', process.execPath, [findToolScript('turbo'), 'run', 'build'], { env })
}

/** @param {string} folder @returns {Manifest} */
export function readManifest(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
}
