// The workflows for GitHub, as far as they can be checked without a runner.
// @module-tag actionlint
// @module-tag shellcheck
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findProgram, run, workspaceRoot } from '../setup/commands.mjs'

interface ReleaseWorkflow {
  readonly jobs: { readonly build: { readonly steps: readonly { name?: string; run?: string }[] } }
}

test('actionlint, which runs shellcheck on each step, finds nothing', async () => {
  expect(await run(findProgram('actionlint') ?? 'actionlint', [])).toEqual({ exitCode: 0, output: '' })
})

test.each(['ci', 'nightly'])('%s.yml runs on the Node of the image', (name) => {
  const read = (path: string) => readFileSync(join(workspaceRoot, path), 'utf8')
  const versions = new Set(read(`.github/workflows/${name}.yml`).match(/(?<=node: )\d+/g))
  expect([...versions]).toEqual([/^FROM node:(\d+)-slim$/m.exec(read('docs/docker/Dockerfile'))?.[1]])
})

test('the nightly workflow searches even a commit that has passed, and runs the gate', () => {
  const { jobs } = parse(readFileSync(join(workspaceRoot, '.github/workflows/nightly.yml'), 'utf8')) as {
    jobs: Record<string, object>
  }
  expect(jobs).toMatchObject({
    gate: { with: { command: 'npm run test:release' } },
    search: { with: { command: 'npm run test:search' } },
  })
  for (const condition of ['if', 'needs']) expect(jobs['search']).not.toHaveProperty(condition)
})

test('a tag that equals the version is released under that version', async () => {
  expect(await checkTag('v2.1.0', '2.1.0')).toEqual({ exitCode: 0, output: '', variables: 'VERSION=2.1.0\n' })
})

test.each([
  ['v2.1.1', '2.1.0', 'package.json has 2.1.0'],
  ['v2.1.0-rc.1', '2.1.0', 'package.json has 2.1.0'],
  ['v2.1.0', 'Unreleased', 'CHANGELOG.md'],
])('the tag %s with the changelog section %s is refused', async (tag, section, message) => {
  const { exitCode, output } = await checkTag(tag, section)
  expect([exitCode, output]).toEqual([1, expect.stringContaining(message)])
})

/** Runs the workflow's step in a checkout of version 2.1.0. */
async function checkTag(tag: string, topSection: string) {
  const text = readFileSync(join(workspaceRoot, '.github/workflows/release.yml'), 'utf8')
  const step = (parse(text) as ReleaseWorkflow).jobs.build.steps.find(({ name }) => name === 'Check the tag')
  const cwd = temporaryDirectory()
  const env = { GITHUB_REF_NAME: tag, GITHUB_ENV: join(cwd, 'variables') }
  writeFileSync(env.GITHUB_ENV, '')
  writeFileSync(join(cwd, 'package.json'), '{ "version": "2.1.0", "type": "module" }')
  writeFileSync(join(cwd, 'CHANGELOG.md'), `# Changelog\n\n## ${topSection}\n\n## 2.0.0\n`)
  const result = await run('bash', ['-eo', 'pipefail', '-c', step?.run ?? ''], { cwd, env })
  return { ...result, variables: readFileSync(env.GITHUB_ENV, 'utf8') }
}
