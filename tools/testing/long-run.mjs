// `node tools/testing/long-run.mjs release|search [--resume | ARGUMENTS OF VITEST]` runs vitest in that mode.
// A whole run keeps a record in .cache/MODE. A run of selected tests neither reads nor changes it.

import { randomInt } from 'node:crypto'
import { mkdirSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'

const [mode = '', ...args] = process.argv.splice(2)
const isResumed = args.includes('--resume')
if (isResumed && args.length > 1) {
  console.error('--resume continues the whole run, so it takes no other argument.')
  process.exit(2)
}
if (isResumed || args.length === 0) {
  const folder = resolve('.cache', mode)
  if (!isResumed) rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  process.env['BACKPACK_CI_RECORD'] = folder
}
if (mode === 'search') {
  // Tests multiply the seed, so it stays far below 2 ** 32.
  process.env['BACKPACK_TEST_SEED'] ??= String(randomInt(2, 2 ** 20))
  console.log(`The seed of this search: BACKPACK_TEST_SEED=${process.env['BACKPACK_TEST_SEED']}`)
}
process.argv.push('run', '--mode', mode, ...(isResumed ? [] : args))
await import(new URL('vitest.mjs', import.meta.resolve('vitest/package.json')).href)
