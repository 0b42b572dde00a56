import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { findProgram, run, workspaceRoot } from '../setup/commands.mjs'
import { formatDuration } from '../setup/console.mjs'
import { ensurePrograms, howToInstall } from '../setup/programs.mjs'

test.each([
  ['24.20.4', 'Node 24.20.4 is too old: Backpack needs Node 26'],
  ['8.9.0', 'Node 8.9.0 is too old'],
  ['26.0.0', 'npx could not be run'],
  ['26.1.0', 'npx could not be run'],
])('the bootstrap script on Node %s without npm says "%s"', async (version, message) => {
  const preload = join(temporaryDirectory(), 'version.cjs')
  writeFileSync(preload, `Object.defineProperty(process.versions, 'node', { value: '${version}' })`)
  const args = ['--require', preload, join(workspaceRoot, 'tools/bootstrap.mjs'), 'turbo']
  const { exitCode, output } = await run(process.execPath, args, { env: { PATH: '' } })
  expect(output).toContain(message)
  expect(exitCode).toBe(1)
})

test('run() returns the exit code and the output of a program that fails, and 127 if it is missing', async () => {
  const script = "console.error('reason'); process.exit(3)"
  expect(await run(process.execPath, ['-e', script])).toEqual({ exitCode: 3, output: 'reason\n' })
  expect((await run('backpack-no-such-program', [])).exitCode).toBe(127)
})

test('findProgram() finds a program on PATH and nothing else', () => {
  expect(findProgram('sh')).toMatch(/\/sh$/)
  expect(findProgram('backpack-no-such-program')).toBeUndefined()
})

test('a test file cannot start a program that its tags do not name', async () => {
  const { exitCode, output } = await run('redis-server', ['--version'])
  expect([exitCode, output]).toEqual([127, expect.stringMatching(/needs the line: .*-tag redis/)])
})

test('ensurePrograms() names each missing program and its packages where it cannot install them', async () => {
  vi.stubEnv('PATH', '')
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(ensurePrograms(['redis', 'ffmpeg'])).rejects.toMatchObject({
    message: 'Missing: redis, ffmpeg.',
    advice: expect.stringMatching(/install --no-install-recommends redis-server ffmpeg$/) as unknown,
  })
})

test('the advice for a program from conda-forge names micromamba, and no Debian package', () => {
  expect(howToInstall(['minio'])).toBe(
    "minio needs minio on PATH, or micromamba on PATH to install conda-forge's minio-server",
  )
})

test('formatDuration() gives seconds below a minute, and minutes from there', () => {
  expect([1234, 59_999, 125_000].map(formatDuration)).toEqual(['1.2 s', '1 min 0 s', '2 min 5 s'])
})
