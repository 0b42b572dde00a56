import { buildSync } from 'esbuild'
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { workspaceFolder } from '../cluster/workspace-programs.js'

/**
 * Bundles a TypeScript file below test/ with the sources that it imports, for child processes that run the code in src. Libraries
 * stay imports.
 */
export function bundleSource(file: string): string {
  const packageFolder = file.slice(0, file.lastIndexOf('/test/'))
  const { outputFiles } = buildSync({
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    packages: 'external',
    // Only `system` can import this library, although every package bundles the sources of `system`.
    alias: {
      ...sourcesByName(),
      '@exodus/bytes': join(workspaceFolder(), 'packages/system/node_modules/@exodus/bytes'),
    },
    logLevel: 'error',
  })
  // The file goes below node_modules, where its imports are found.
  const folder = join(packageFolder, 'node_modules', '.cache', 'backpack-test')
  mkdirSync(folder, { recursive: true })
  const path = join(folder, `${basename(file, '.ts')}.mjs`)
  // Another test may start the same file right now. It must find a complete one, old or new.
  const made = `${path}.${process.pid}`
  writeFileSync(made, outputFiles[0]?.contents ?? '')
  renameSync(made, path)
  return path
}

function sourcesByName(): Record<string, string> {
  const packages = join(workspaceFolder(), 'packages')
  return Object.fromEntries(
    readdirSync(packages).map((name) => [`@backpack/${name}`, join(packages, name, 'src', 'index.ts')]),
  )
}
