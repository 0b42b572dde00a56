import { runHosted } from '@backpack/test-cluster/command-host'
import { expect, test } from 'vitest'
import { backpack } from './backpack.js'

const everyday = ['start', 'status', 'bucket', 'key', 'list', 'backup', 'doctor']
const tools = ['serve', 'upload', 'get', 'info', 'volumes', 'dump-index', 'rebuild', 'hold']
const commands = [...everyday, 'undelete', 'repair', 'compact', 'erased', ...tools]
const siblings = {
  'backpack-add': '<path> [redis host] [redis port]',
  'backpack-upload': '<host> <port> </path/to/file> <upload path>',
  'backpack-list': '<path> [redis host] [redis port]',
  'backpack-dump-log': '<data file>',
  'backpack-get-file-info': '<path> <name> [redis host] [redis port]',
  'backpack-restore-from-log': '<path> <data file id> [redis host] [redis port]',
}

test('without arguments backpack prints its usage and exits 1', async () => {
  const { code, stderr, stdout } = await backpack([])
  expect(code).toBe(1)
  expect(stdout).toBe('')
  for (const command of everyday) expect(stderr).toContain(`backpack ${command} `)
})

test('--help --all names every command, has examples, the 2013 form and the exit codes', async () => {
  const { code, stdout } = await backpack(['--help', '--all'])
  expect(code).toBe(0)
  for (const command of commands) expect(stdout).toContain(`backpack ${command} `)
  expect(stdout).toMatch(/Examples:\n {2}backpack start/)
  expect(stdout).toContain('backpack <path> <listen host> <listen port> [redis host] [redis port]')
  expect(stdout).toContain('Exit codes: 0 success')
  for (const program of Object.keys(siblings)) expect(stdout).toContain(program)
  expect(stdout).not.toMatch(/.{81}/)
})

test.each(['--help', '-h', 'help'])(
  '%s lists only the everyday commands, and says where the others are',
  async (word) => {
    const { stdout } = await backpack([word])
    expect(stdout).toContain('\nRun a server:\n  backpack start ')
    for (const command of everyday) expect(stdout).toContain(`\n  backpack ${command} `)
    for (const command of tools) expect(stdout).not.toContain(`backpack ${command} `)
    expect(stdout).toContain('backpack --help --all')
    expect(stdout.split('\n').length).toBeLessThanOrEqual(30)
  },
)

test('the help of serve says what refusing reads needs', async () => {
  const { stdout } = await backpack(['serve', '--help'])
  expect(stdout.replace(/\s+/g, ' ')).toContain('links; needs a cluster secret or a redirect token')
})

test('the help of every command has an example', async () => {
  for (const command of commands) {
    const { code, stdout } = await runHosted('backpack', [command, '--help'])
    expect(stdout).toMatch(new RegExp(`Examples:\\n(.|\\n)*backpack ${command}`))
    expect(code).toBe(0)
  }
})

test('--version prints the version of the package', async () => {
  expect((await backpack(['--version'])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
})

test.each([
  { args: ['frobnicate'], says: /There is no command frobnicate\.\nSee: backpack --help/ },
  { args: ['serv', 'x'], says: /Did you mean serve\?/ },
  { args: ['--frobnicate'], says: /See: backpack --help/ },
  { args: ['list', 'x', '--frobnicate'], says: /frobnicate\n.*\nSee: backpack list --help/ },
  { args: ['list'], says: /give the name of a bucket/ },
  { args: ['list', 'x', 'y'], says: /Unknown argument: y/ },
  { args: ['get', 'x', '--url', 'ftp://x'], says: /url: must be a URL/ },
  { args: ['get', 'x', '--url', 'http://x', '--range', '9'], says: /range: must be first-last/ },
  { args: ['upload', 'x', 'y', '--name', 'z'], says: /name: is for one file only/ },
  { args: ['upload', '-'], says: /name: standard input has none/ },
  { args: ['serve', 'x', '--port', '1', '--port', '2'], says: /port: is given more than once/ },
])('$args is refused with exit code 2 and a hint', async ({ args, says }) => {
  const { code, stdout, stderr } = await backpack(args)
  expect(stderr).toMatch(says)
  expect(stdout).toBe('')
  expect(code).toBe(2)
})

test('every problem of a command line is reported at once', async () => {
  const options = ['--port', '99999', '--durability', 'maybe', '--reserve-bytes', '10 x', '--redis', 'a:b:c']
  const more = ['--batch-blobs-max', '0', '--blob-bytes-max', '2gb', '--log-level', 'loud']
  const { code, stderr } = await backpack(['serve', 'x', ...options, ...more])
  expect(code).toBe(2)
  expect(stderr.trim().split('\n').sort()).toEqual([
    'batch-blobs-max: must be a whole number from 1 to 4096',
    'blob-bytes-max: must be from 1 to 1gb',
    'durability: must be sync or os',
    'log-level: must be one of fatal, error, warn, info, debug, trace, silent',
    'port: must be a whole number from 0 to 65535',
    'redis: must be host:port, such as 127.0.0.1:6379',
    'reserve-bytes: must be a size such as 500mb, 10gb or 1.5tb',
  ])
})

test('the 2013 commands print their usage and exit 1 without arguments', async () => {
  for (const [bin, usage] of Object.entries(siblings)) {
    expect(await runHosted(bin, [])).toMatchObject({ code: 1, stdout: `Usage: ${bin} ${usage}\n` })
  }
})

test('the help of the 2013 commands has an example', async () => {
  for (const bin of Object.keys(siblings)) {
    const { code, stdout } = await runHosted(bin, ['--help'])
    expect(stdout).toContain(`Example: ${bin} `)
    expect(code).toBe(0)
  }
})

test('a 2013 command with too many arguments is refused', async () => {
  const { code, stdout } = await runHosted('backpack-dump-log', ['a', 'b'])
  expect(code).toBe(1)
  expect(stdout).toMatch(/^Usage: /)
})
