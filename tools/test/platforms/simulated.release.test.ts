// @module-tag linux
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url))

const cases = [
  ['windows', 'serve'],
  ['windows', 'restart'],
  ['windows', 'erase'],
  ['windows', 'transfer'],
  // The other steps meet nothing that differs from Linux.
  ['macos', 'serve'],
  ['macos', 'restart'],
] as const

test.for(cases)('on simulated %s, the step "%s" of the tour passes', async ([system, step]) => {
  const NODE_OPTIONS = `--require ${JSON.stringify(pathOf(`${system}.cjs`))}`
  const env = { ...process.env, NODE_OPTIONS, TMPDIR: temporaryDirectory() }
  const result = await runProgram(process.execPath, [pathOf('tour.mjs'), step], { env, limitMs: 120_000 })
  expect(result).toEqual({ exitCode: 0, stdout: `${step} passed\n`, stderr: '' })
})
