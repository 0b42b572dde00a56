// What a command loads at startup: one static import too many slows down every run of every command.
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { workspace } from './published-commands.js'

/** One of each kind and package; those of 2013 take no options but --help. */
const programs = ['backpack', 'backpack-cluster', 'backpack-coordinator', 'backpack-replicator']
const commands = [...programs, 'backpack-list', 'backpack-coordinator-init', 'backpack-replicator-push']
/** The dependencies of yargs, and the library that formats byte sizes. */
const librariesOfHelp = [
  'ansi-regex',
  'ansi-styles',
  'bytes',
  'cliui',
  'get-caller-file',
  'strip-ansi',
  'wrap-ansi',
  'y18n',
  'yargs',
  'yargs-parser',
]

interface Loaded {
  /** Relative to the workspace. */
  readonly files: readonly string[]
  /** Libraries, including those bundled into the files. */
  readonly libraries: readonly string[]
}

/** Node records which scripts ran when coverage is enabled. */
async function loadedBy(command: string, ...args: string[]): Promise<Loaded> {
  const directory = temporaryDirectory()
  await runCommand(command, args, { env: { NODE_V8_COVERAGE: directory, NODE_OPTIONS: '' } })
  const files = readdirSync(directory).flatMap((name) => {
    const { result } = JSON.parse(readFileSync(join(directory, name), 'utf8')) as {
      result: readonly { url: string }[]
    }
    return result.flatMap(({ url }) => (url.startsWith('file:') ? [fileURLToPath(url)] : []))
  })
  // The bundler names the source file of each section.
  const sources = files.flatMap((file) => [
    file,
    ...(readFileSync(file, 'utf8').match(/^\/\/ .*\/node_modules\/.*$/gm) ?? []),
  ])
  const libraries = sources.flatMap(
    (source) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source)?.[1] ?? [],
  )
  return { files: files.map((file) => relative(workspace, file)), libraries: [...new Set(libraries)].sort() }
}

test.each(commands)('%s --version loads nothing but the launcher', async (command) => {
  const { files } = await loadedBy(command, '--version')
  expect(files).toEqual([
    expect.stringMatching(new RegExp(`^packages/[a-z]+/bin/${command}\\.cjs$`)),
    expect.stringMatching(/^packages\/[a-z]+\/dist\/launch\.cjs$/),
  ])
})

test.each(commands)('%s without arguments loads no library', async (command) => {
  expect((await loadedBy(command)).libraries).toEqual([])
})

test.each([
  ...commands.map((command) => [command, '--help']),
  ...programs.map((command) => [command, '--no-such-option']),
])('%s %s loads yargs at most', async (command, option) => {
  const { libraries } = await loadedBy(command, option)
  expect(librariesOfHelp).toEqual(expect.arrayContaining([...libraries]))
})

test('commands that need no client and no server load none', async () => {
  const light = [...librariesOfHelp, 'zod', '@exodus/bytes', 'fastest-levenshtein']
  const cwd = temporaryDirectory()
  await runCommand('backpack-add', [join(cwd, 'photos')])
  for (const [command = '', ...args] of [
    ['backpack', 'list', join(cwd, 'photos')],
    ['backpack', 'volumes', join(cwd, 'photos')],
    ['backpack-list', join(cwd, 'photos')],
    ['backpack-cluster', 'shard', 'list', '--file', join(cwd, 'none.json')],
    ['backpack-cluster', 'status', '--file', join(cwd, 'none.json')],
    ['backpack-replicator-push', 'one:2181', '/backpack', 'one', 'queue', '1', '2', 'no-slash'],
  ]) {
    const { libraries } = await loadedBy(command, ...args)
    expect(light).toEqual(expect.arrayContaining([...libraries]))
  }
})
