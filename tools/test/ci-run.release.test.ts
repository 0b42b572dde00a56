// Runs .ci/run, the release gate and the search with the workspace's vitest configuration, in a checkout that has only a few small tests.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { mustRun, run, workspaceRoot } from '../setup/commands.mjs'
import { foundSeeds, gateSeed } from '../testing/gate-seeds.js'

const passing = `test('passes', () => {})`
const vitest = 'node node_modules/vitest/vitest.mjs run'
const scripts = {
  test: `test ! -e lint-error && ${vitest} --project quick`,
  'test:full': `${vitest} --project slow --project timed`,
}
/** The small tests need no build, and one worker makes their order visible. */
const config = `
  import configure from ${JSON.stringify(join(workspaceRoot, 'vitest.config.ts'))}
  export default ({ mode }) => {
    const { test } = configure({ mode })
    for (const project of test.projects) Object.assign(project.test, { setupFiles: [], maxWorkers: 1 })
    return { test: { ...test, globalSetup: [], cache: false } }
  }`
const importOf = (name: string, path: string) =>
  `import { ${name} } from ${JSON.stringify(join(workspaceRoot, path))}`
const exercisingLittle = `${importOf('expectExercised', 'test-cluster/src/helpers/expect-exercised.ts')}
  test('thin', () => expectExercised('kills', 1, 2))`
const notingSeed = `test('notes', () => appendFileSync('.cache/ran', process.env.BACKPACK_TEST_SEED + ' '))`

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

test('a resumed gate counts all its files, and a run of selected files does not change its record', async () => {
  const failing = `test('fails', () => expect(1).toBe(2)); ${passing}`
  const checkout = await checkoutWith({ 'good.release': passing, 'bad.release': failing })
  expect(await checkout.long('release')).toMatchObject({ exitCode: 1, last: '2 passed, 1 failed' })
  expect(await checkout.long('release', '-t', 'passes')).toMatchObject({ exitCode: 0 })
  expect(await checkout.long('release', '--resume', 'good')).toMatchObject({ exitCode: 2, ran: [] })
  const ran = ['bad.release']
  expect(await checkout.long('release', '--resume')).toEqual({ exitCode: 1, last: '2 passed, 1 failed', ran })

  checkout.writeTest('bad.release', `${passing}; test.skip('mounts', () => {})`)
  expect(await checkout.long('release', '--resume')).toEqual({ exitCode: 1, last: '2 passed, 1 failed', ran })
  checkout.writeTest('bad.release', passing)
  const success = { exitCode: 0, last: '2 passed, 0 failed' }
  expect(await checkout.long('release', '--resume')).toEqual({ ...success, ran })
  expect(await checkout.long('release', '--resume')).toEqual({ ...success, ran: [] })
  expect((await checkout.long('release')).ran).toHaveLength(2)
})

test('each failure names its kind, and the command that repeats it', async () => {
  const bodies = {
    differs: ['Wrong result', 'expect(1).toBe(2)'],
    'differs and waits': ['Wrong result', `expect.soft(1).toBe(2); await until(() => false, 'never', 1)`],
    'throws in eventually': ['Wrong result', `await eventually(async () => expect(1).toBe(2))`],
    hangs: ['No progress', 'await new Promise(() => {})'],
    polls: ['No progress', 'await expect.poll(() => 1, { timeout: 1 }).toBe(2)'],
    'polls an error': ['No progress', `await expect.poll(() => fetch('no URL'), { timeout: 1 }).toBe(2)`],
    waits: [
      'No progress',
      `await until(() => false, 'never', 1).catch((cause) => { throw new Error('x', { cause }) })`,
    ],
    lasts: ['No progress', `await eventually(async () => 'a fault')`],
  }
  const code = [
    importOf('until', 'test-cluster/src/helpers/until.ts'),
    importOf('eventually', 'packages/server/test/faults/owner/violation.ts'),
    ...Object.entries(bodies).map(([name, [, body]]) => `test('${name}', async () => { ${body} }, 3_000)`),
    exercisingLittle,
  ]
  const checkout = await checkoutWith(
    { 'kinds.release': code.join('\n') },
    { BACKPACK_MODEL_PATIENCE_MS: '1' },
  )
  expect(await checkout.long('search')).toMatchObject({ exitCode: 1, last: '0 passed, 9 failed' })
  const output = checkout.read('.cache/output')
  for (const [name, [kind]] of Object.entries({ ...bodies, thin: ['Too little exercised'] }))
    expect(output).toMatch(new RegExp(`^${kind}: \\S+ > ${name}$`, 'm'))
  const [, seed] = /this search: (\S+)/.exec(output) ?? []
  expect(output).toContain(`To repeat it: ${seed} npm run test:search -- --project release `)
})

test('the gate reports a test that exercises too little, also when it is resumed, and passes', async () => {
  const checkout = await checkoutWith({ 'thin.release': exercisingLittle })
  for (const args of [[], ['--resume']]) {
    expect(await checkout.long('release', ...args)).toMatchObject({ exitCode: 0, last: '1 passed, 0 failed' })
    expect(checkout.read('.cache/output')).toMatch(
      /^Too little exercised.* thin: 1 kills, instead of at least 2$/m,
    )
  }
})

test('the gate has a fixed seed, and only the search has a new one and overloads the machine', async () => {
  const checkout = await checkoutWith({
    'any.release': notingSeed,
    '../../test-cluster/test/busy.slow': passing,
  })
  expect((await checkout.long('release')).ran).toEqual(['any.release', String(gateSeed)])
  const { ran } = await checkout.long('search')
  const [, seed] = /this search: \w+=(\d+)/.exec(checkout.read('.cache/output')) ?? []
  expect(ran).toEqual(['any.release', seed, 'busy.slow'])
})

test('a file also plays each seed with which it has found a bug', async () => {
  const [seed, [path = ''] = []] = Object.entries(foundSeeds)[0] ?? []
  const name = `../../${path.replace('.test.ts', '')}`
  const checkout = await checkoutWith({ [name]: notingSeed }, { BACKPACK_TEST_SEED: '5' })
  expect((await checkout.long('release')).ran).toEqual([basename(name), '5', basename(name), seed])
  for (const each of Object.values(foundSeeds).flat())
    expect(existsSync(join(workspaceRoot, each)), each).toBe(true)
})

/** `tests` has the code of each file, by its name without `.test.ts`. */
async function checkoutWith(tests: Record<string, string>, variables: Record<string, string> = {}) {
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
  // The seed of the outer run must not count as chosen.
  const env = { BACKPACK_TEST_SEED: undefined, ...variables }
  const start = async (program: string, args: string[]) => {
    write('.cache/ran', '')
    // One pipe keeps the order of stdout and stderr, on which the last line depends.
    const command = ['-c', 'exec "$@" 2>&1', 'bash', program, ...args]
    const { exitCode, output } = await run('bash', command, { cwd, env })
    write('.cache/output', output)
    // The indentation keeps the outer .ci/run from reading these counts as its own.
    console.log(output.replaceAll(/^/gm, '  '))
    const ran = read('.cache/ran').split(' ').filter(Boolean)
    return { exitCode, last: output.trimEnd().split('\n').at(-1), ran }
  }
  const ci = (...args: string[]) => start('bash', ['.ci/run', ...args])
  const long = (...args: string[]) =>
    start('node', [join(workspaceRoot, 'tools/testing/long-run.mjs'), ...args])
  await mustRun('git init', 'git', ['init'], { cwd })
  cpSync(join(workspaceRoot, '.ci'), join(cwd, '.ci'), { recursive: true })
  symlinkSync(join(workspaceRoot, 'node_modules'), join(cwd, 'node_modules'))
  write('.gitignore', '.cache\nnode_modules\n')
  write('package.json', JSON.stringify({ type: 'module', scripts }))
  write('vitest.config.ts', config)
  write('source.ts', '')
  for (const [name, code] of Object.entries(tests)) writeTest(name, code)
  return { read, write, writeTest, ci, long }
}
