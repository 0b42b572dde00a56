// Builds the console into one HTML file with its script and its style, so that it needs no further request.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import { workspaceRoot } from '../setup/commands.mjs'

const source = join(workspaceRoot, 'packages/console/src')

/** Returns the files whose code it contains. @param {string} target */
export async function buildConsole(target) {
  const { output } = await build({
    input: join(source, 'main.tsx'),
    platform: 'browser',
    tsconfig: join(source, 'tsconfig.json'),
    write: false,
    output: { format: 'iife', minify: true, comments: false },
  })
  const [{ code, moduleIds }] = output
  if (/<\/script|<!--/i.test(code)) throw new Error('The script of the console would end its element early')
  const style = readFileSync(join(source, 'console.css'), 'utf8').replaceAll(/\/\*.*?\*\/|\r?\n */gs, ' ')
  const page = readFileSync(join(source, 'console.html'), 'utf8')
    .replace('<style></style>', () => `<style>${style}</style>`)
    .replace('<script></script>', () => `<script>${code}</script>`)
  writeFileSync(target, page)
  return moduleIds
}
