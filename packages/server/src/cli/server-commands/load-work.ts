// `backpack` is published with the store, and the code of a server with the coordinator. The published packages do not depend on each
// other, so `backpack` looks for that code when a command needs it. This is the only such lookup.
import type { Work } from '@backpack/command-line'
import { versionOf } from '@backpack/system'
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { differentVersions, missingCoordinator } from '../package-errors.js'
import type * as ServerCode from '../server-work.js'

const coordinator = '@backpack/coordinator'
/** The name of 2013, under which docs/appendix/packages.md lets users install the tarball. */
const plainName = 'backpack-coordinator'

interface Manifest {
  readonly name?: string
  readonly version?: string
}

/** Returns the work of a command of `backpack` that acts on a server. Throws PACKAGE_MISSING. */
export async function loadOwnerWork(name: ServerCode.WorkName): Promise<Work> {
  const url = pathToFileURL(findServerCode()).href
  const { serverWork } = (await import(url)) as typeof ServerCode
  const work = await serverWork[name]()
  return (given, signal) => work({ ...(given as object), program: 'backpack' }, signal)
}

function findServerCode(): string {
  const ownVersion = versionOf('@backpack/store', import.meta.url)
  const ownFolder = folderOf('@backpack/store')
  // After an installation from git, the packages are folders of the package `backpack`, and their names do not resolve.
  const sibling = ownFolder && join(ownFolder, '..', 'coordinator')
  let otherVersion: string | undefined
  for (const folder of [sibling, folderOf(coordinator), folderOf(plainName)]) {
    if (folder === undefined) continue
    const { name, version } = readManifest(folder)
    // npm has unrelated packages with these names, and that of 2013.
    if (name !== coordinator) continue
    const file = join(folder, 'dist', 'cli', 'server-work.js')
    if (version === ownVersion && existsSync(file)) return file
    otherVersion ??= version
  }
  if (otherVersion === undefined) throw missingCoordinator()
  throw differentVersions(ownVersion, otherVersion === ownVersion ? 'from another build' : otherVersion)
}

function folderOf(packageName: string): string | undefined {
  try {
    return dirname(createRequire(import.meta.url).resolve(`${packageName}/package.json`))
  } catch {
    return undefined
  }
}

function readManifest(folder: string): Manifest {
  const file = join(folder, 'package.json')
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : {}
}
