// The examples of docs/applications/testing.md, and each form of fake timers in its table, in the real test frameworks.
// @module-tag s3-clients
// @module-tag test-frameworks
import { findCommand } from '@backpack/test-cluster/page-commands'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { frameworksFolder } from '../../setup/programs.mjs'
import { Reader } from './reader.js'

const guide = 'applications/testing.md'
const node = `'${process.execPath}'`
const rows = readFileSync(join(workspaceRoot, 'docs', guide), 'utf8').matchAll(
  /^\| `?(\S+?)`? \| `(.+)` \|$/gm,
)
const forms = [...rows].map(([, framework = '', form = '']) => [framework, form] as const)
const jest = findCommand(guide, 'NODE_OPTIONS').replace(
  'npx jest',
  `'${join(frameworksFolder, 'node_modules/.bin/jest')}'`,
)

const frameworks: Record<string, { file: string; head: string; restore: string; command: string }> = {
  Vitest: {
    file: 'test/timers.test.mjs',
    head: "import { test, vi } from 'vitest'",
    restore: 'vi.useRealTimers()',
    command: `${node} '${join(workspaceRoot, 'node_modules/vitest/vitest.mjs')}' run --no-cache --testTimeout 60000 timers`,
  },
  Jest: {
    file: 'jest/timers.test.js',
    head: '',
    restore: 'jest.useRealTimers()',
    command: `${jest} --testTimeout 60000 timers`,
  },
  'node:test': {
    file: 'test/timers.test.mjs',
    head: "import { mock, test } from 'node:test'",
    restore: 'mock.timers.reset()',
    command: `${node} test/timers.test.mjs`,
  },
}

async function readGuide(): Promise<Reader> {
  // Jest does not transform an installed package. It would transform this one, because the link leads out of node_modules.
  const settings = { jest: { transformIgnorePatterns: ['/node_modules/', '/packages/[^/]+/dist/'] } }
  const reader = await Reader.start(guide, { 'package.json': JSON.stringify(settings) })
  for (const folder of ['test', 'jest']) {
    mkdirSync(join(reader.home, folder, 'node_modules'))
    symlinkSync(workspaceRoot, join(reader.home, folder, 'node_modules/backpack'))
  }
  symlinkSync(join(workspaceRoot, 'node_modules/vitest'), join(reader.home, 'test/node_modules/vitest'))
  return reader
}

/** Saves a test that uses the server under the fake timers, and returns its command. */
function writeTest(reader: Reader, framework: string, form: string): string {
  const { file, head, restore, command } = frameworks[framework]!
  reader.write(
    file,
    `${head}
    test('requests', async () => {
      const { startBackpack } = await import('backpack/server')
      const { readFileSync } = await import('node:fs')
      const backpack = await startBackpack()
      ${form}
      const body = readFileSync('cat.jpg')
      for (const [path, init] of [['/a', { method: 'PUT', body }], ['/a'], ['/a?w=40'], [''], ['/a', { method: 'DELETE' }]]) {
        const response = await fetch(backpack.url + '/photos' + path, init)
        const text = await response.text()
        if (!response.ok) throw new Error(text)
      }
      ${restore}
      await backpack.close()
      process.stdout.write('All requests have succeeded.\\n')
    })`,
  )
  return command
}

test('the example for node:test passes', async () => {
  const reader = await readGuide()
  expect(await reader.type(`${node} --test --test-reporter=tap test/photos.test.mjs`)).toContain('# pass 1\n')
})

test('the example for Jest passes', async () => {
  expect(await (await readGuide()).type(`${jest} jest/ 2>&1`)).toMatch(/Tests: +1 passed, 1 total/)
})

test('the table has a form for each framework', () => {
  expect(new Set(forms.map(([framework]) => framework))).toEqual(new Set(Object.keys(frameworks)))
})

test.each(forms)('in %s, the server works under %s', async (framework, form) => {
  const reader = await readGuide()
  const printed = await reader.type(writeTest(reader, framework, form))
  expect(printed).toContain('All requests have succeeded')
  expect(printed).not.toContain('stand still')
})

test.each([
  ['Vitest', 'vi.useFakeTimers()'],
  ['Jest', 'jest.useFakeTimers()'],
  ['node:test', 'mock.timers.enable()'],
])('in %s, the server says why it hangs under %s', async (framework, form) => {
  const reader = await readGuide()
  const run = reader.launch(`env ${writeTest(reader, framework, form)}`)
  const [advice] = await run.printed(/the timers of this process stand still.*/)
  expect(advice).toContain('shouldAdvanceTime')
})
