// The three published packages do not depend on each other, but `backpack start` needs all of them. They find each other at run time.
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ClusterError } from './errors.js'

type PackageName = 'store' | 'coordinator' | 'replicator'

export interface PackageImport {
  /** The package that imports, and `import.meta.url` of one of its modules. */
  readonly from: readonly [PackageName, string]
  readonly name: PackageName
  /** Default: the main one. */
  readonly entry?: string
}

/** Throws PACKAGE_MISSING, with what to install. */
export async function importPackage<Module>({ from, name, entry }: PackageImport): Promise<Module> {
  const [own, moduleUrl] = from
  const require = createRequire(moduleUrl)
  const folderOf = (each: PackageName) => {
    try {
      return dirname(require.resolve(`@backpack/${each}/package.json`))
    } catch {
      return undefined
    }
  }
  const ownFolder = folderOf(own)
  // After an install from git, the packages are folders of the package `backpack`, and their names do not resolve.
  const file = [ownFolder && join(ownFolder, '..', name), folderOf(name)]
    .map((folder) => folder && join(folder, 'dist', `${entry ?? 'index'}.js`))
    .find((each) => each !== undefined && existsSync(each))
  if (file !== undefined) return (await import(pathToFileURL(file).href)) as Module
  throw new ClusterError(
    'PACKAGE_MISSING',
    `@backpack/${name} is not installed, or is too old. The server needs @backpack/store, @backpack/coordinator and ` +
      '@backpack/replicator: install all three tarballs, or install Backpack from its git repository',
  )
}
