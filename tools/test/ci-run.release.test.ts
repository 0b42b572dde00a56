// Runs .ci/run with the workspace's vitest configuration, in a checkout that has only a few small tests.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { mustRun, run, workspaceRoot } from '../setup/commands.mjs'

const passing = `test('passes', () => {})`
const vitest = 'node node_modules/vitest/vitest.mjs run'
const scripts = {
  test: `test ! -e lint-error && ${vitest} --project quick`,
  'test:full': `${vitest} --project slow --project timed`,
}
/** The small tests need no build, and one worker makes their order visible. */
const config = `
  import configure from ${JSON.stringify(join(workspaceRoot, 'vitest.config.ts'))}
  const { test } = configure({ mode: 'test' })
  for (const project of test.projects) Object.assign(project.test, { setupFiles: [], maxWorkers: 1 })
  export default { test: { ...test, globalSetup: [], cache: false } }`

test('a failed check stops the run before any test', async () => {
  const checkout = await checkoutWith({ quick: passing, 'later.slow': passing })
  checkout.write('lint-error', '')
  expect(await checkout.ci()).toEqual({ exitCode: 1, last: '0 passed, 1 failed', ran: [] })
})

test('a resumed run repeats each kind of failure, and keeps the messages', async () => {
  const failing = {
    assertion: `test('differs', () => expect('found').toBe('wanted'))`,
    hook: `${passing}; afterAll(() => { throw new Error('broken hook') })`,
    rejection: `test('rejects', () => { Promise.reject(new Error('stray')); return new Promise(setImmediate) })`,
    skip: `${passing}; test.skip('mounts', () => {}); test('skips itself', ({ skip }) => skip())`,
  }
  const expected = `
    test.fails('has a known defect', () => expect(1).toBe(2))
    describe.skip('elsewhere', { tags: 'may-skip' }, () => { ${passing} })`
  const checkout = await checkoutWith({ ...failing, expected, 'later.slow': passing })
  expect(await checkout.ci()).toMatchObject({ exitCode: 1, last: '4 passed, 5 failed' })
  const { ran, ...result } = await checkout.ci('--resume')
  expect(result).toEqual({ exitCode: 1, last: '4 passed, 5 failed' })
  expect(ran.sort()).toEqual(Object.keys(failing))

  for (const name of Object.keys(failing)) checkout.writeTest(name, passing)
  expect(await checkout.ci('--resume')).toMatchObject({ exitCode: 0, last: '6 passed, 0 failed' })
  for (const text of ["expected 'found' to be 'wanted'", 'broken hook', 'stray', 'mounts\nUnexpected skip']) {
    expect(checkout.read('.cache/ci/failures.log')).toContain(text)
  }
})

test('a killed run is resumed, and a pass counts only for the same code', async () => {
  const kill = `test('kills vitest', async () => {
    await expect.poll(() => readFileSync('.cache/ci/passed.json', 'utf8')).toContain('advice')
    for (const pid of [process.ppid, process.pid]) process.kill(pid, 'SIGKILL')
  })`
  const checkout = await checkoutWith({ quick: passing, 'large.slow': kill, 'advice/advice.slow': passing })
  const all = ['quick', 'advice.slow', 'large.slow']
  expect(await checkout.ci()).toEqual({ exitCode: 1, last: '1 passed, 1 failed', ran: all })

  const success = { exitCode: 0, last: '3 passed, 0 failed' }
  checkout.writeTest('large.slow', passing)
  expect(await checkout.ci('--resume')).toEqual({ ...success, ran: ['large.slow'] })
  checkout.writeTest('quick', `${passing} // edited`)
  expect(await checkout.ci('--resume')).toEqual({ ...success, ran: ['quick'] })
  checkout.write('source.ts', 'edited')
  expect(await checkout.ci('--resume')).toEqual({ ...success, ran: all })
  expect(await checkout.ci()).toEqual({ ...success, ran: all })
})

/** `tests` has the code of each file, by its name without `.test.ts`. */
async function checkoutWith(tests: Record<string, string>) {
  const cwd = temporaryDirectory()
  const read = (path: string) => readFileSync(join(cwd, path), 'utf8')
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true })
    writeFileSync(join(cwd, path), text)
  }
  const writeTest = (name: string, code: string) => {
    const head = `
      import { appendFileSync, readFileSync } from 'node:fs'
      import { afterAll, describe, expect, test } from 'vitest'
      appendFileSync('.cache/ran', '${basename(name)} ')`
    write(`tools/test/${name}.test.ts`, `${head}\n${code}`)
  }
  const ci = async (...args: string[]) => {
    write('.cache/ran', '')
    const { exitCode, output } = await run('bash', ['.ci/run', ...args], { cwd })
    // The indentation keeps the outer .ci/run from reading these counts as its own.
    console.log(output.replaceAll(/^/gm, '  '))
    const ran = read('.cache/ran').split(' ').filter(Boolean)
    return { exitCode, last: output.trimEnd().split('\n').at(-1), ran }
  }
  await mustRun('git init', 'git', ['init'], { cwd })
  cpSync(join(workspaceRoot, '.ci'), join(cwd, '.ci'), { recursive: true })
  symlinkSync(join(workspaceRoot, 'node_modules'), join(cwd, 'node_modules'))
  write('.gitignore', '.cache\nnode_modules\n')
  write('package.json', JSON.stringify({ type: 'module', scripts }))
  write('vitest.config.ts', config)
  write('source.ts', '')
  for (const [name, code] of Object.entries(tests)) writeTest(name, code)
  return { read, write, writeTest, ci }
}
