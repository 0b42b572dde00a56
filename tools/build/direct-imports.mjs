// esbuild puts all exports of a package's index into one chunk, together with everything that imports a part of them. So this
// plugin lets each import and re-export from a private package, from the coordinator's core, or from a daemon's internal.ts name the
// file that has it. Then a command loads no more than it uses.

import { readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { sourceOf } from '../setup/workspace.mjs'

const ownSource = /[\\/]packages[\\/][^\\/]+[\\/]src[\\/].+\.ts$/
const privateImport =
  /(import|export) \{([^}]*)\} from '(?:(@backpack\/(?!console['/])[^']+)|[./]+\/core\/index\.js)'/g
const exportPattern = /export \{([^}]*)\} from '((?:\.|@backpack\/console)[^']+)'/g

/** @type {NonNullable<import('tsup').Options['esbuildPlugins']>[number]} */
export const directImports = {
  name: 'direct-imports',
  setup(build) {
    /** @type {Map<string, Map<string, string>>} */
    const exportsOf = new Map()
    build.onLoad({ filter: ownSource }, ({ path }) => {
      const contents = readFileSync(path, 'utf8').replaceAll(
        privateImport,
        (_whole, verb, names, specifier = '@backpack/coordinator/core') => {
          const files = exportsOf.get(specifier) ?? readExports(sourceOf(specifier))
          exportsOf.set(specifier, files)
          return valuesIn(names)
            .map((name) => `${verb} { ${name} } from ${JSON.stringify(fileOf(files, name))}`)
            .join(';')
        },
      )
      return { contents, loader: 'ts', resolveDir: dirname(path) }
    })
  },
}

/** The file of each export of an index. @param {string} path */
function readExports(path) {
  const index = readFileSync(path, 'utf8')
  return new Map(
    [...index.matchAll(exportPattern)].flatMap(([, names = '', file = '']) =>
      valuesIn(names).map((name) => [
        name,
        file.startsWith('@') ? sourceOf(file) : resolve(dirname(path), file.replace(/\.js$/, '.ts')),
      ]),
    ),
  )
}

/** The names without the types. @param {string} names */
function valuesIn(names) {
  return names
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '' && !name.startsWith('type '))
}

/** @param {ReadonlyMap<string, string>} files @param {string} name as it is imported, maybe `a as b` */
function fileOf(files, name) {
  const file = files.get(name.split(' ', 1).join(''))
  if (file === undefined) throw new Error(`No index of a private package names ${name}`)
  return file
}
