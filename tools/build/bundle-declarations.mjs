// tsup's own declaration build checks all types, which the linter does already. So the native compiler emits the
// declarations without checking types, and rolldown bundles them with those of the private packages.

import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { rolldown } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'
import { workspaceRoot } from '../setup/commands.mjs'
import { findToolScript, sourceOf } from '../setup/workspace.mjs'

const rootDir = join(workspaceRoot, 'packages')

/**
 * Writes dist/NAME.d.ts in the working directory, without the members and exports that are marked as internal.
 * @param {readonly [name: string, source: string][]} entries
 */
export async function bundleDeclarations(entries) {
  const outDir = resolve('node_modules/.cache/declarations')
  const declarationOf = (/** @type {string} */ source) =>
    join(outDir, relative(rootDir, source).replace(/\.ts$/, '.d.ts'))
  rmSync(outDir, { recursive: true, force: true })
  mkdirSync(outDir, { recursive: true })
  const config = {
    extends: join(workspaceRoot, 'tsconfig.base.json'),
    compilerOptions: {
      rootDir,
      outDir,
      emitDeclarationOnly: true,
      noCheck: true,
      stripInternal: true,
      sourceMap: false,
    },
    files: entries.map(([, source]) => resolve(source)),
  }
  writeFileSync(join(outDir, 'tsconfig.json'), JSON.stringify(config))
  // Each further thread would resolve the same types again.
  execFileSync(
    process.execPath,
    [findToolScript('tsc', 'typescript'), '--project', outDir, '--singleThreaded'],
    {
      stdio: 'inherit',
    },
  )
  const bundle = await rolldown({
    cwd: outDir,
    input: Object.fromEntries(entries.map(([name, source]) => [name, declarationOf(source)])),
    // Other packages. On Windows an absolute path begins with a drive letter.
    external: /^(?!@backpack\/|[A-Za-z]:)[^./\\]/,
    plugins: [
      {
        name: 'private-declarations',
        resolveId: {
          // Any other way to resolve them would lead to their sources.
          order: 'pre',
          filter: { id: /^@backpack\// },
          handler: (id) => declarationOf(sourceOf(id)),
        },
      },
      dts({ dtsOnly: true, generator: 'oxc', tsconfig: false }),
    ],
  })
  await bundle.write({ dir: resolve('dist'), format: 'es' })
  await bundle.close()
}
