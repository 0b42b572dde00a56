// Bundles the real daemons with simulated clocks, chance, sockets and files, and loads the bundle. The product has no seam for this.
import { build, type Plugin, stop } from 'esbuild'
import { randomUUID } from 'node:crypto'
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { mutate, type Mutant, requireFitting } from '../../src/helpers/mutants.js'
import type { playSeed } from './play/play-seed.js'

export type PlaySeed = typeof playSeed

const packages = join(import.meta.dirname, '../../../packages')
const standIn = (name: string) => join(import.meta.dirname, 'stand-ins', `${name}.ts`)

/** By the end of the imported path. */
const standIns: Readonly<Record<string, string>> = {
  'node:crypto': 'crypto',
  'node:fs/promises': 'files',
  'node:os': 'os',
  'node:timers/promises': 'timers',
  '/socket-transport.js': 'transport',
  '/undici-transport.js': 'transport',
  '/process-file.js': 'process-file',
  '/task-log.js': 'queue-files',
  '/reused-buffers.js': 'reused-buffers',
}

/** Modules with state of a process. If a seed gives different traces, a module is probably missing here. */
const statefulModules = [
  'system/src/share-tick.ts',
  'system/src/thread-slices.ts',
  'store-client/src/forward/fair-scheduling.ts',
  'replicator/src/repair/compare/fingerprint-set.ts',
  'coordinator/src/core/receive/spool-file.ts',
].map((file) => join(packages, file))

/** These libraries read a clock, so they are bundled too. */
const bundledLibraries = ['lru-cache']

export async function loadSimulation(mutant?: Omit<Mutant, 'suite'>): Promise<PlaySeed> {
  if (mutant !== undefined) requireFitting(mutant)
  const folder = join(import.meta.dirname, '../../node_modules/.cache/backpack-test')
  const outfile = join(folder, `simulation-${randomUUID()}.mjs`)
  mkdirSync(folder, { recursive: true })
  await build({
    entryPoints: [join(import.meta.dirname, 'play/play-seed.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    inject: [standIn('globals')],
    define: { 'process.env': JSON.stringify({ BACKPACK_ZOOKEEPER_CLIENT: 'javascript' }) },
    plugins: [simulationPlugin(mutant)],
    logLevel: 'error',
  })
  // Otherwise the bundler's process would stay.
  await stop()
  try {
    return ((await import(pathToFileURL(outfile).href)) as { playSeed: PlaySeed }).playSeed
  } finally {
    rmSync(outfile)
  }
}

function simulationPlugin(mutant: Omit<Mutant, 'suite'> | undefined): Plugin {
  return {
    name: 'simulation',
    setup(bundler) {
      bundler.onResolve({ filter: /./ }, async ({ path, importer, kind, resolveDir, pluginData }) => {
        if (pluginData === 'library' || kind === 'entry-point') return undefined
        const [, name] = Object.entries(standIns).find(([end]) => path.endsWith(end)) ?? []
        if (name !== undefined && importer !== standIn(name)) return { path: standIn(name) }
        if (path === 'node:net' && importer.endsWith('/zookeeper/connection.ts'))
          return { path: standIn('socket') }
        // Listeners, image processing and the other clients are loaded on demand, and the simulation never asks for them.
        if (kind === 'dynamic-import' && !path.endsWith('/javascript-client.js')) return { external: true }
        if (path.startsWith('@backpack/'))
          return { path: join(packages, path.slice('@backpack/'.length), 'src/index.ts'), sideEffects: false }
        if (/^[./#]|^node:/.test(path) || bundledLibraries.includes(path)) return undefined
        const library = await bundler.resolve(path, { kind, resolveDir, pluginData: 'library' })
        return {
          path: library.external ? path : pathToFileURL(library.path).href,
          external: true,
          sideEffects: false,
        }
      })
      bundler.onLoad({ filter: /\/packages\/[^/]+\/src\/.*\.ts$/ }, ({ path }) => {
        const source = readFileSync(path, 'utf8')
        const contents = mutant === undefined ? source : mutate(mutant, path, source)
        return {
          contents: statefulModules.includes(path) ? forEachProcess(contents) : contents,
          loader: 'ts',
        }
      })
    },
  }
}

/** Wraps a module whose exports are functions and classes, so that it is evaluated once for each simulated process. */
function forEachProcess(source: string): string {
  const importPattern = /^import [^']*'[^']+'$/gm
  const names = [...source.matchAll(/^export (?:async )?(?:function\*?|class) (\w+)/gm)].map(
    ([, name]) => name,
  )
  return [
    ...(source.match(importPattern) ?? []),
    `import { perProcess } from ${JSON.stringify(standIn('per-process'))}`,
    `function evaluate() {\n${source.replace(importPattern, '').replace(/^export /gm, '')}\nreturn { ${names.join()} } }`,
    ...names.map((name) => `export const ${name} = perProcess(evaluate, '${name}')`),
  ].join('\n')
}
