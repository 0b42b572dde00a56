// Bundles engine-parts.ts, so that rows can use the inside of the engine with the same code that ships.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { workspaceRoot } from '../../../setup/commands.mjs'

const entryPath = fileURLToPath(new URL('engine-parts.ts', import.meta.url))

/** The built package, as its users import it. */
export const distPathIn = (checkout = workspaceRoot) => join(checkout, 'packages/store/dist/index.js')

/** @type {(bundlePath: string) => typeof import('./engine-parts.js')} */
export const loadEngineParts = createRequire(import.meta.url)

/** Returns the path of the bundle (CommonJS) in `work`. @param {string} work */
export async function buildEngineParts(work) {
  const bundle = await rolldown({ input: entryPath, platform: 'node', transform: { target: 'node26' } })
  const file = join(work, 'engine', 'engine-parts.cjs')
  await bundle.write({ file, format: 'cjs' })
  await bundle.close()
  return file
}
