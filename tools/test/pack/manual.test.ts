// The package contains the manual, and messages name its pages by their installed paths.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { expect, test } from 'vitest'
import { manualPage } from '../../../packages/system/src/index.js'
import { workspaceRoot } from '../../setup/commands.mjs'
import { readManifest } from '../../setup/workspace.mjs'

const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: workspaceRoot, encoding: 'utf8' }).trim().split('\n')

test('the package has everything in docs, except what only builds the image', () => {
  const { files = [] } = readManifest(workspaceRoot)
  const isPacked = (path: string) => files.some((name) => path === name || path.startsWith(`${name}/`))
  expect([...git('ls-files', 'docs'), 'docs/docker/.env'].filter((path) => !isPacked(path))).toEqual([
    'docs/docker/Dockerfile',
    'docs/docker/Dockerfile.dockerignore',
    'docs/docker/health-check.mjs',
    'docs/docker/.env',
  ])
})

test('every page that a message names exists', () => {
  const calls = git('grep', '-ohE', "manualPage\\('[^']+'", '--', 'packages/*/src/*')
  const paths = calls.map((call) => manualPage(call.split("'")[1] ?? ''))
  expect(paths.length).toBeGreaterThan(5)
  expect(paths.filter((path) => !isAbsolute(path) || !existsSync(path))).toEqual([])
})

test('no message names a page by its path in the repository', () => {
  const lines = git('grep', '-nE', 'docs/[a-z/-]+\\.md', '--', 'packages/*/src/*.ts')
  expect(lines.filter((line) => !/^[^:]+:\d+:\s*(?:\/\/|\/?\*)/.test(line))).toEqual([])
})
