import { build, type Plugin, stop } from 'esbuild'
import { cpSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolder } from '../../../src/cluster/workspace-programs.js'
import { mutate, type Mutant } from '../../../src/helpers/mutants.js'
import { temporaryDirectory } from '../../../src/helpers/temporary-directory.js'

interface Manifest {
  readonly dependencies?: object
  readonly optionalDependencies?: object
}

/** By package, the entry of its tsup.config.ts that the daemon's command loads. */
const daemonEntries = {
  store: { 'cli/backpack': '../server/src/cli/run-backpack.ts' },
  // daemon-preload.mjs sets the limits through the index.
  coordinator: { index: 'src/index.ts', 'cli/main': 'src/cli/main.ts' },
  replicator: { 'cli/main': 'src/cli/main.ts' },
}

/** Returns a temporary workspace whose daemons have the bug, for `workspace` of a `TestCluster`. */
export async function buildMutant(mutant: Omit<Mutant, 'suite'>): Promise<string> {
  const workspace = temporaryDirectory()
  const plugin: Plugin = {
    name: 'mutant',
    setup: (bundler) =>
      bundler.onLoad({ filter: /\/src\/.*\.ts$/ }, ({ path }) => {
        return { contents: mutate(mutant, path, readFileSync(path, 'utf8')), loader: 'ts' }
      }),
  }
  for (const [name, entryPoints] of Object.entries(daemonEntries)) {
    const [from, to] = [join(workspaceFolder(), 'packages', name), join(workspace, 'packages', name)]
    for (const part of ['package.json', 'bin', 'dist'])
      cpSync(join(from, part), join(to, part), { recursive: true })
    symlinkSync(join(from, 'node_modules'), join(to, 'node_modules'))
    const manifest = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8')) as Manifest
    await build({
      absWorkingDir: from,
      entryPoints,
      outdir: join(to, 'dist'),
      ...{
        bundle: true,
        splitting: true,
        platform: 'node',
        format: 'esm',
        target: 'node26',
        logLevel: 'error',
      },
      external: [
        'unix-dgram',
        ...Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies }),
      ],
      banner: {
        js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
      },
      plugins: [plugin],
    })
  }
  // Otherwise the process of esbuild would stay.
  await stop()
  return workspace
}
