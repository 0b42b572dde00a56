// Makes tarballs of the published packages, as npm users get them.

import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { mustRun } from './commands.mjs'
import { listPackages } from './workspace.mjs'

/** npm adds these to the `files` of a package.json by itself. */
const alwaysPacked = ['README.md', 'LICENSE']

/**
 * @typedef {object} Tarball
 * @property {string} name such as `@backpack/store`
 * @property {string} plainName without a scope, as in 2013
 * @property {string} path
 */

/**
 * Packs the built packages into a folder, which is created when missing. Throws SetupError.
 *
 * @param {string} folder
 * @returns {Promise<Tarball[]>}
 */
export async function packPublished(folder) {
  const packages = listPackages().filter((each) => each.published)
  const stagingFolder = join(folder, 'staging')
  const staged = packages.map((each) => stage(each.folder, stagingFolder))
  const output = await mustRun('npm pack', 'npm', ['pack', '--json', '--silent', ...staged], { cwd: folder })
  rmSync(stagingFolder, { recursive: true })
  /** @type {{ name: string, filename: string }[]} */
  const packed = JSON.parse(output)
  return packed.map(({ name, filename }) => ({
    name,
    plainName: name === '@backpack/store' ? 'backpack' : name.replace('@backpack/', 'backpack-'),
    path: join(folder, filename),
  }))
}

/**
 * Copies a package without what only works in this workspace: the scripts, and dependencies that nobody can install.
 *
 * @param {string} folder
 * @param {string} stagingFolder
 */
function stage(folder, stagingFolder) {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  delete manifest.scripts
  delete manifest.devDependencies
  const copy = join(stagingFolder, basename(folder))
  mkdirSync(copy, { recursive: true })
  for (const name of new Set([...manifest.files, ...alwaysPacked])) {
    const path = join(folder, name)
    if (existsSync(path)) cpSync(path, join(copy, name), { recursive: true })
  }
  writeFileSync(join(copy, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  return copy
}
