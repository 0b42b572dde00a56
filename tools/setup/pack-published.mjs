// Makes the tarball of a release, and the tarballs of the separate packages.

import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { mustRun, workspaceRoot } from './commands.mjs'
import { listPackages, readManifest } from './workspace.mjs'

/** npm adds these to the `files` of a package.json by itself. */
const alwaysPacked = ['README.md', 'LICENSE']
const workspaceFields = ['scripts', 'devDependencies', 'overrides', 'packageManager']
/** The root's `files` name the manual's parts one by one, because docs/docker may have a private .env. */
const manualFiles = (readManifest(workspaceRoot).files ?? []).filter((name) => name.startsWith('docs/'))

/**
 * @typedef {{ folder: string, manifest: import('./workspace.mjs').Manifest }} Source
 *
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
  const sources = listPackages()
    .filter((each) => each.published)
    .map((each) => ({ folder: each.folder, manifest: readManifest(each.folder) }))
  return (await pack(sources, folder)).map(({ name, filename }) => ({
    name,
    plainName: name === '@backpack/store' ? 'backpack' : name.replace('@backpack/', 'backpack-'),
    path: join(folder, filename),
  }))
}

/**
 * Packs the built root package, which is the tarball of a release. Returns its path. Throws SetupError.
 *
 * @param {string} folder is created when missing
 */
export async function packRelease(folder) {
  const root = readManifest(workspaceRoot)
  const { zookeeper, ...optionalDependencies } = root.optionalDependencies ?? {}
  const manifest = {
    ...root,
    optionalDependencies,
    // npm would compile this addon as an optional dependency, but does not install an optional peer.
    peerDependencies: { zookeeper },
    peerDependenciesMeta: { zookeeper: { optional: true } },
  }
  await pack([{ folder: workspaceRoot, manifest }], folder)
  return join(folder, `${root.name}-${root.version}.tgz`)
}

/**
 * @param {readonly Source[]} sources
 * @param {string} folder
 * @returns {Promise<{ name: string, filename: string }[]>}
 */
async function pack(sources, folder) {
  const stagingFolder = join(folder, 'staging')
  const staged = sources.map((source) => stage(source, stagingFolder))
  const output = await mustRun('npm pack', 'npm', ['pack', '--json', '--silent', ...staged], { cwd: folder })
  rmSync(stagingFolder, { recursive: true })
  return JSON.parse(output)
}

/**
 * Copies a package without what only works in this workspace, such as scripts and dependencies that nobody can install.
 *
 * @param {Source} source
 * @param {string} stagingFolder
 */
function stage({ folder, manifest }, stagingFolder) {
  const copy = join(stagingFolder, basename(folder))
  mkdirSync(copy, { recursive: true })
  for (const name of new Set([...(manifest.files ?? []), ...alwaysPacked])) {
    const path = join(folder, name)
    if (existsSync(path)) cpSync(path, join(copy, name), { recursive: true })
  }
  // Its messages name pages of the manual.
  const added = manifest.name === '@backpack/coordinator' ? manualFiles : []
  for (const name of added.filter((each) => existsSync(join(workspaceRoot, each))))
    cpSync(join(workspaceRoot, name), join(copy, name), { recursive: true })
  const fields = Object.entries({ ...manifest, files: [...(manifest.files ?? []), ...added] }).filter(
    ([name]) => !workspaceFields.includes(name),
  )
  writeFileSync(join(copy, 'package.json'), `${JSON.stringify(Object.fromEntries(fields), null, 2)}\n`)
  return copy
}
