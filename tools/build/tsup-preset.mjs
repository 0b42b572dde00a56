// The tsup options of every package that is built. Its `dependencies` are imported at run time. All other code is bundled in
// chunks, and a program loads only those that it needs.

import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { workspaceRoot } from '../setup/commands.mjs'
import { readManifest } from '../setup/workspace.mjs'
import { bundleDeclarations } from './bundle-declarations.mjs'
import { directImports } from './direct-imports.mjs'
import { licencesOf } from './licences-of.mjs'

/** These libraries do work at their start that is of no use here. The files replace them. */
const alias = {
  // Help and errors are plain text. Measuring the width of emoji would take longer than all the rest of a short command.
  'string-width': join(workspaceRoot, 'tools/build/plain-width.cjs'),
  'escalade/sync': join(workspaceRoot, 'tools/build/no-search.cjs'),
}

/** A bundled library imports it for features that we do not use. It has a native part, and nobody installs it. */
const neverInstalled = 'unix-dgram'

/** Some of the libraries are CommonJS and require modules of Node. */
const requireForBundled =
  "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);"

/**
 * For the package in the working directory. A published one also gets declarations, licences and the launcher of its commands.
 *
 * @param {Record<string, string>} entry source files by the name of the result: `index` becomes dist/index.js
 * @param {() => Promise<readonly string[]>} [buildMore] adds files to a published package, and returns their sources
 * @returns {import('tsup').Options}
 */
export function tsupPreset(entry, buildMore) {
  const { name, dependencies, optionalDependencies, private: isPrivate = false } = readManifest('.')
  const imported = [name, neverInstalled, ...Object.keys({ ...dependencies, ...optionalDependencies })]
  return {
    entry,
    format: ['esm'],
    target: 'node26',
    platform: 'node',
    splitting: true,
    clean: true,
    silent: true,
    external: [new RegExp(`^(${imported.join('|')})(/|$)`)],
    noExternal: [new RegExp(`^(?!(${imported.join('|')})(/|$))`)],
    banner: { js: requireForBundled },
    esbuildPlugins: [directImports],
    esbuildOptions(options) {
      options.alias = alias
      options.chunkNames = 'chunks/[name]-[hash]'
      options.legalComments = 'none'
    },
    ...(!isPrivate && {
      metafile: true,
      onSuccess: async () => completePublished(entry, (await buildMore?.()) ?? []),
    }),
  }
}

/** @param {Record<string, string>} entry @param {readonly string[]} moreSources */
async function completePublished(entry, moreSources) {
  const metafile = 'dist/metafile-esm.json'
  const { outputs } = JSON.parse(readFileSync(metafile, 'utf8'))
  rmSync(metafile)
  const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs))
  const bundled = inputs.filter(([, { bytesInOutput }]) => bytesInOutput > 0).map(([file]) => resolve(file))
  writeFileSync('dist/THIRD-PARTY-LICENSES.txt', licencesOf([...bundled, ...moreSources]))
  copyFileSync(join(workspaceRoot, 'packages/command-line/src/launch.cjs'), 'dist/launch.cjs')
  if (process.env['BACKPACK_SKIP_TYPES'] === '1') return
  const exported = JSON.stringify(readManifest('.').exports)
  await bundleDeclarations(Object.entries(entry).filter(([name]) => exported.includes(`dist/${name}.d.ts`)))
}
