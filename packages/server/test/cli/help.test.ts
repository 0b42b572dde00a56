import { nameOf } from '@backpack/command-line'
import { runHosted } from '@backpack/test-cluster/command-host'
import { expect, test } from 'vitest'
import { backpack } from '../../src/cli/backpack.js'
import { backpackCluster as clusterProgram } from '../../src/cli/backpack-cluster.js'
import { backpackCluster } from '../admin/backpack-cluster.js'

const groups = ['server', 'shard', 'bucket', 'key', 'queue', 'model']
const commands = [
  'init',
  'server add',
  'server list',
  'server replace',
  'server drain',
  'server remove',
  'shard add',
  'shard list',
  'shard enable',
  'shard disable',
  'shard resize',
  'bucket import',
  'bucket show',
  'bucket list',
  'key create',
  'key list',
  'key revoke',
  'sign',
  'queue set',
  'queue show',
  'queue parked',
  'queue retry',
  'model save',
  'model restore',
  'repair',
  'compact',
  'status',
  'stats',
  'why',
  'undelete',
  'import',
  'export',
  'nginx',
]

test('without arguments it prints its usage and exits 1', async () => {
  const { code, stdout, stderr } = await backpackCluster([])
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  for (const command of ['init', ...groups.filter((group) => group !== 'model'), 'status']) {
    expect(stderr).toContain(`backpack-cluster ${command} `.trimEnd())
  }
})

test('--help --all has examples, the options that select the cluster, and the exit codes', async () => {
  const { code, stdout } = await backpackCluster(['--help', '--all'])
  expect(code).toBe(0)
  expect(stdout).toMatch(/Examples:\n {2}backpack-cluster status/)
  expect(stdout).toMatch(/Cluster:\n +--zookeeper .*\n(.|\n)*--root(.|\n)*--file/)
  expect(stdout).toContain('Exit codes: 0 success')
})

test.each([...groups, ...commands])('the help of %s has an example', async (command) => {
  const { code, stdout } = await backpackCluster([...command.split(' '), '--help'])
  expect(stdout).toMatch(new RegExp(`Examples:\\n(.|\\n)*backpack-cluster ${command}`))
  expect(stdout).toContain('--zookeeper')
  expect(code).toBe(0)
})

test('--version prints the version of the package', async () => {
  expect((await backpackCluster(['--version'])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
})

test.each([
  { args: ['frobnicate'], says: /There is no command frobnicate\.\nSee: backpack-cluster --help/ },
  { args: ['statsu'], says: /Did you mean stat(u)?s\?/ },
  { args: ['server'], says: /A command is missing\.\nSee: backpack-cluster server --help/ },
  { args: ['server', 'ad', '1', 'x'], says: /Did you mean add\?/ },
  { args: ['shard', 'add', '1'], says: /See: backpack-cluster shard add --help/ },
  { args: ['status', '--frobnicate'], says: /frobnicate\nUsage: .*\nSee: backpack-cluster status --help/ },
  { args: ['status', '--zookeeper', 'x:1', '--file', 'y'], says: /both are given/ },
  { args: ['status', '--root', ''], says: /root: needs a value/ },
  { args: ['shard', 'resize', '1', 'big', '--file', 'x'], says: /size: must be a size such as/ },
  { args: ['queue', 'set', 'q', 'one', '--file', 'x'], says: /servers: must be host:port/ },
  { args: ['queue', 'parked', '--limit', '0', '--file', 'x'], says: /limit: must be a whole number/ },
  {
    args: ['init', 'one:1', '--key', 'a', '--key', 'b', '--file', 'x'],
    says: /key: is given more than once/,
  },
])('$args is refused with exit code 2 and a hint', async ({ args, says }) => {
  const { code, stdout, stderr } = await backpackCluster(args)
  expect(stderr).toMatch(says)
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
})

test('the help of `backpack start` groups its options, with the common ones first', async () => {
  const { stdout } = await runHosted('backpack', ['start', '--help'])
  expect(stdout).toMatch(/\nServing:\n +--host [^]*\nDisks and copies:\n +--disk [^]*\nLimits and tuning:/)
  expect(/\nOptions:\n(.+\n)+/.exec(stdout)?.[0].match(/--[\w-]+/g)).toEqual(['--version', '--help'])
})

test.each([backpack, clusterProgram])('every command of $name is under one heading', (program) => {
  expect(program.sections.flatMap(({ names }) => names).sort()).toEqual(program.commands.map(nameOf).sort())
})

test.each([backpack, clusterProgram])(
  'no command of $name has a long list of options without groups',
  (program) => {
    const all = program.commands.flatMap((each) => ('commands' in each ? each.commands : each))
    for (const { usage, options = {}, optionGroups = {} } of all) {
      const ownGroups = Object.keys(options).filter((name) => options[name]?.group !== undefined)
      const grouped = [...Object.values(optionGroups).flat(), ...ownGroups]
      expect.soft(grouped, usage).toEqual([...new Set(grouped)])
      expect
        .soft(Object.keys(options).filter((name) => !grouped.includes(name)).length, usage)
        .toBeLessThan(10)
    }
  },
)
