// Builds the console into one HTML file with its script and its style, so that it needs no further request.

import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { build } from 'rolldown'
import { workspaceRoot } from '../setup/commands.mjs'

const source = join(workspaceRoot, 'packages/console/src')

/**
 * uPlot passes the browser's language to Intl as it loads. A tag such as `en-US@posix` throws there, and would leave the whole console
 * blank. The console formats its numbers itself.
 * @type {import('rolldown').Plugin}
 */
const fixedChartLocale = {
  name: 'fixed-chart-locale',
  transform: { filter: { id: /uPlot/ }, handler: (code) => code.replace('nav.language', "'en'") },
}

/**
 * uPlot attaches helpers that the console never calls, which keeps the bundler from dropping them.
 * @type {import('rolldown').Plugin}
 */
const withoutUnusedPaths = {
  name: 'without-unused-paths',
  transform: {
    filter: { id: /uPlot/ },
    handler: (code) => code.replace(/^\t(?:uPlot\.(?:join|tzDate)|\(paths\.(?:stepped|spline)) +=.*/gm, ''),
  },
}

/** Returns the files whose code it contains. @param {string} target */
export async function buildConsole(target) {
  const { output } = await build({
    input: join(source, 'main.tsx'),
    platform: 'browser',
    tsconfig: join(source, 'tsconfig.json'),
    plugins: [fixedChartLocale, withoutUnusedPaths],
    write: false,
    output: { format: 'iife', minify: true, comments: false },
  })
  const [{ code, moduleIds }] = output
  if (/<\/script|<!--/i.test(code)) throw new Error('The script of the console would end its element early')
  const { resolve } = createRequire(join(source, 'main.tsx'))
  const style = ['uplot/dist/uPlot.min.css', './console.css']
    .map((name) => readFileSync(resolve(name), 'utf8'))
    .join('')
    .replaceAll(/\/\*.*?\*\/|\r?\n */gs, ' ')
    .replaceAll(/ *([{};]) */g, '$1')
  const page = readFileSync(join(source, 'console.html'), 'utf8')
    .replace('<style></style>', () => `<style>${style}</style>`)
    .replace('<script></script>', () => `<script>${code}</script>`)
  writeFileSync(target, page)
  return moduleIds
}
