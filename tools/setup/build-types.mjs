// @ts-check
// `node tools/setup/build-types.mjs`: makes the declarations of the published packages, including those of the private packages
// in them. The native compiler emits them without checking types, because `npm test` does that. rolldown bundles them.

import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { rolldown } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'
import { workspaceRoot } from './commands.mjs'
import { findTool } from './workspace.mjs'

/** The module of each declaration in a package's dist. @type {Record<string, Record<string, string>>} */
const entries = {
  store: { index: 'index' },
  coordinator: { index: 'index', client: 'client' },
  replicator: { index: 'index' },
}
const privatePackages = [
  'cluster-model',
  'command-line',
  'gateway',
  'http-server',
  'protocol',
  'store-client',
  'transfer',
]

const packagesFolder = join(workspaceRoot, 'packages')
const emitted = join(workspaceRoot, 'node_modules', '.cache', 'backpack', 'declarations')

/**
 * Comes before any other way to find them, because NODE_PATH may lead to their sources.
 * @type {import('rolldown').Plugin}
 */
const privateDeclarations = {
  name: 'private-declarations',
  resolveId: {
    order: 'pre',
    handler(id) {
      const name = privatePackages.find((each) => id === `@backpack/${each}`)
      return name === undefined ? undefined : declarationOf(name, 'index')
    },
  },
}

rmSync(emitted, { recursive: true, force: true })
emitDeclarations()
await Promise.all(Object.keys(entries).map(bundleDeclarations))
rmSync(emitted, { recursive: true, force: true })

/** Compiles all packages in one program, because each one reads the sources of the same private packages. */
function emitDeclarations() {
  const files = Object.entries(entries).flatMap(([name, modules]) =>
    Object.values(modules).map((module) => join(packagesFolder, name, 'src', `${module}.ts`)),
  )
  const compilerOptions = {
    rootDir: packagesFolder,
    outDir: emitted,
    declaration: true,
    emitDeclarationOnly: true,
    noCheck: true,
    sourceMap: false,
    // Like the tools, the types are in tools/, or in the root of a clone that a package manager prepares.
    typeRoots: [join(workspaceRoot, 'tools'), workspaceRoot].map((folder) =>
      join(folder, 'node_modules', '@types'),
    ),
  }
  const config = join(emitted, 'tsconfig.json')
  mkdirSync(emitted, { recursive: true })
  const base = join(workspaceRoot, 'tsconfig.base.json')
  writeFileSync(config, JSON.stringify({ extends: base, compilerOptions, files }))
  execFileSync(findTool('tsc'), ['--project', config], { stdio: 'inherit' })
}

/** @param {string} packageName @param {string} module */
function declarationOf(packageName, module) {
  return join(emitted, packageName, 'src', `${module}.d.ts`)
}

/** @param {string} name of a folder below packages */
async function bundleDeclarations(name) {
  const bundle = await rolldown({
    cwd: emitted,
    input: Object.fromEntries(
      Object.entries(entries[name] ?? {}).map(([output, module]) => [output, declarationOf(name, module)]),
    ),
    external: /^(?!@backpack\/)[^./]/,
    plugins: [privateDeclarations, dts({ dtsInput: true, emitDtsOnly: true, tsconfig: false })],
  })
  await bundle.write({ dir: join(packagesFolder, name, 'dist'), format: 'es' })
  await bundle.close()
}
