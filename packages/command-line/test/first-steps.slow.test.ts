// What every command of the published packages prints when it is run without arguments, in an empty directory.
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { commandsOf, workspace } from './published-commands.js'

const screen = { lines: 24, columns: 80 }
const commands = commandsOf('store', 'coordinator', 'replicator')
/** The commands that need no daemon and no server. */
const alone = ['add', 'list', 'dump-log', 'get-file-info', 'restore-from-log'].map(
  (name) => `backpack-${name}`,
)

/** Runs the command as a shell with it on its PATH would. */
async function introduce(command: string, cwd: string, env: Readonly<Record<string, string>> = {}) {
  const { code, stdout, stderr } = await runCommand(command, [], {
    cwd,
    env: { npm_lifecycle_event: '', ...env },
  })
  const toPaste = stderr.split('\n').flatMap((line) => /^ {2}(\S.*)/.exec(line)?.[1] ?? [])
  return { code, stdout, stderr, toPaste }
}

test.each(commands)(
  '%s prints on one screen what it is and what to type next, and exits 1',
  async (command) => {
    const directory = temporaryDirectory()
    const { code, stdout, stderr, toPaste } = await introduce(command, directory)
    expect(code).toBe(1)
    const lines = `${stdout}${stderr}`.trimEnd().split('\n')
    const rows = lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / screen.columns)), 0)
    expect(rows).toBeLessThanOrEqual(screen.lines)
    expect(toPaste).toContainEqual(expect.stringMatching(new RegExp(`(^|\\| )${command} \\S`)))
    expect(readdirSync(directory)).toEqual([])
  },
)

test.each(alone)('the commands that %s suggests can be pasted unchanged', async (command) => {
  const cwd = temporaryDirectory()
  const { toPaste } = await introduce(command, cwd)
  const PATH = `${join(workspace, 'node_modules', '.bin')}:${process.env['PATH'] ?? ''}`
  const script = toPaste.join('\n')
  const { stdout } = await promisify(execFile)('sh', ['-ec', script], { cwd, env: { ...process.env, PATH } })
  expect(stdout).not.toBe('')
})

test('a command started through npx suggests commands with npx', async () => {
  const { toPaste } = await introduce('backpack', temporaryDirectory(), { npm_lifecycle_event: 'npx' })
  expect(toPaste.slice(0, 2)).toEqual([
    'npx backpack start',
    'curl -T cat.jpg http://127.0.0.1:12002/photos/cat.jpg',
  ])
})
