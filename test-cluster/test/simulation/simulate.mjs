// Runs main.ts. Its imports name JavaScript files, so it is bundled first.
import { build } from 'esbuild'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'

const outfile = join(
  import.meta.dirname,
  `../../node_modules/.cache/backpack-test/simulate-${process.pid}.mjs`,
)

await build({
  entryPoints: [join(import.meta.dirname, 'main.ts')],
  outfile,
  bundle: true,
  platform: 'node',
  format: 'esm',
  packages: 'external',
  // The bundle removes itself once it is loaded, because a signal ends the process without an `exit` event.
  banner: { js: `process.getBuiltinModule('node:fs').rmSync(import.meta.filename)` },
  logLevel: 'error',
  plugins: [
    {
      name: 'source folders',
      setup: (bundler) =>
        bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
          contents: readFileSync(path, 'utf8').replaceAll(
            'import.meta.dirname',
            JSON.stringify(dirname(path)),
          ),
          loader: 'ts',
        })),
    },
  ],
})
await import(pathToFileURL(outfile).href)
