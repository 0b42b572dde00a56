// The three published packages do not depend on each other, but `backpack start` needs all of them. They find each other at run time.
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ClusterError } from '@backpack/protocol'

type PackageName = 'store' | 'coordinator' | 'replicator'

export interface PackageImport {
  /** The package that imports, and `import.meta.url` of one of its modules. */
  readonly from: readonly [PackageName, string]
  readonly name: PackageName
  /** Default: the main one. */
  readonly entry?: string
}

/** The names of 2013, under which docs/start/install.md lets users install the tarballs. */
const aliases = { store: 'backpack', coordinator: 'backpack-coordinator', replicator: 'backpack-replicator' }

/** Throws PACKAGE_MISSING, with what to install. */
export async function importPackage<Module>({ from, name, entry }: PackageImport): Promise<Module> {
  const [own, moduleUrl] = from
  const require = createRequire(moduleUrl)
  const folderOf = (specifier: string) => {
    try {
      return dirname(require.resolve(`${specifier}/package.json`))
    } catch {
      return undefined
    }
  }
  const ownFolder = folderOf(`@backpack/${own}`)
  // After an install from git, the packages are folders of the package `backpack`, and their names do not resolve.
  const sibling = ownFolder && join(ownFolder, '..', name)
  for (const folder of [sibling, folderOf(`@backpack/${name}`), folderOf(aliases[name])]) {
    if (folder === undefined) continue
    const file = join(folder, 'dist', `${entry ?? 'index'}.js`)
    // npm has unrelated packages named `store` and `replicator`, and those of 2013.
    if (existsSync(file) && nameOf(folder) === `@backpack/${name}`)
      return (await import(pathToFileURL(file).href)) as Module
  }
  throw new ClusterError(
    'PACKAGE_MISSING',
    `@backpack/${name} is not installed, or is too old. The server needs @backpack/store, @backpack/coordinator and ` +
      '@backpack/replicator: install all three tarballs, or install Backpack from its git repository',
  )
}

function nameOf(folder: string): unknown {
  const manifest = join(folder, 'package.json')
  return existsSync(manifest) && (JSON.parse(readFileSync(manifest, 'utf8')) as { name?: unknown }).name
}
