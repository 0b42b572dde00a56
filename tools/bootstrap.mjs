// `node tools/bootstrap.mjs COMMAND… [--then COMMAND…]` installs the workspace with pnpm, and then runs the commands with its tools
// on PATH. The root scripts start here, so a fresh clone needs only Node and npm. This file must import nothing but Node.

import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { constants } from 'node:os'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const { engines, packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const binFolder = join(root, 'node_modules', '.bin')
const networkFailure = /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|META_FETCH_FAIL/
const orphanCheckMs = 500

const env = {
  ...findNodeHeaders(),
  ...process.env,
  PATH: [binFolder, process.env['PATH']].join(delimiter),
  TURBO_TELEMETRY_DISABLED: '1',
  // The test report counts its total time from here.
  BACKPACK_STARTED_AT_MS: String(Date.now()),
}
// pnpm runs the root's `prepare` script, which BACKPACK_SETUP tells that there is nothing to do.
const pnpmOptions = { cwd: root, env: { ...env, BACKPACK_SETUP: '1' }, maxBuffer: 2 ** 26 }

requireNode(engines.node.replace('>=', ''))
const args = process.argv.slice(2)
// pnpm itself must also run where the lockfile is out of date.
if (args[0] === 'pnpm') process.exit(runPnpm(args.slice(1), 'inherit').status ?? 1)
install()
const then = args.indexOf('--then')
for (const command of then === -1 ? [args] : [args.slice(0, then), args.slice(then + 1)]) {
  const exitCode = await runInForeground(command)
  if (exitCode !== 0) process.exit(exitCode)
}

/** @param {string} versionMin such as 26 */
function requireNode(versionMin) {
  if (process.versions.node.localeCompare(versionMin, 'en', { numeric: true }) >= 0) return
  fail(
    `Node ${process.versions.node} is too old: Backpack needs Node ${versionMin} or newer.`,
    'Install a newer Node (nodejs.org, your system, nvm, fnm or volta), then run this again.',
  )
}

/** Takes two seconds when nothing has changed. pnpm's `optimisticRepeatInstall` is faster, but misses a changed lockfile. */
function install() {
  if (!existsSync(join(root, 'node_modules'))) console.log('• Installing the packages (about a minute)')
  // Without a terminal, pnpm would stop to ask before it replaces a node_modules with another layout.
  const options = ['--frozen-lockfile', '--config.confirmModulesPurge=false']
  // The workspace's own pnpm starts faster than npx. It fails where it is missing, or has to replace itself.
  if (spawnSync(...launch(join(binFolder, 'pnpm'), ['install', ...options], pnpmOptions)).status === 0) return
  const { status, error, stdout, stderr } = runPnpm(['install', ...options], 'pipe')
  if (status === 0) return
  if (error !== undefined) fail(`npx could not be run: ${error.message}`, 'Install npm 10 or newer.')
  const output = `${String(stdout)}${String(stderr)}`
  process.stderr.write(output)
  fail(
    'The packages could not be installed.',
    networkFailure.test(output)
      ? 'The package registry is unreachable. Check the network and the proxy settings: `npm ping` must succeed.'
      : 'The messages above say why. If the lockfile is out of date, run `npm run lock`.',
  )
}

/** @param {readonly string[]} pnpmArgs @param {'pipe' | 'inherit'} stdio */
function runPnpm(pnpmArgs, stdio) {
  return spawnSync(...launch('npx', ['--yes', packageManager, ...pnpmArgs], { ...pnpmOptions, stdio }))
}

/**
 * The arguments for spawn(). On Windows, npx and the tools are batch files, which only a shell can run.
 * @template {import('node:child_process').SpawnOptions} Options
 * @param {string} program @param {readonly string[]} programArgs @param {Options} options
 * @returns {[string, readonly string[], Options]}
 */
function launch(program, programArgs, options) {
  if (program === 'node') return [process.execPath, programArgs, options]
  if (process.platform !== 'win32') return [program, programArgs, options]
  // A batch file that is found on PATH under a quoted name cannot tell its own folder.
  const words = [program, ...programArgs].map((word) => (/^[\w@.:-]+$/.test(word) ? word : `"${word}"`))
  return [words.join(' '), [], { ...options, shell: true }]
}

/** Lets the ZooKeeper client compile with the headers beside Node, also where they cannot be downloaded. */
function findNodeHeaders() {
  const prefix = join(process.execPath, '..', '..')
  const path = join(prefix, 'include/node/node_version.h')
  const header = existsSync(path) ? readFileSync(path, 'utf8') : ''
  const numbers = [...header.matchAll(/#define NODE_(?:MAJOR|MINOR|PATCH)_VERSION (\d+)/g)]
  const version = numbers.map(([, number]) => number).join('.')
  return version === process.versions.node ? { npm_config_nodedir: prefix } : {}
}

/**
 * Runs a command on this terminal and passes signals on to it.
 * @param {readonly string[]} command
 * @returns {Promise<number>} its exit code
 */
function runInForeground([program = '', ...programArgs]) {
  const child = spawn(...launch(program, programArgs, { cwd: root, env, stdio: 'inherit' }))
  process.on('SIGTERM', () => child.kill('SIGTERM')).on('SIGHUP', () => child.kill('SIGHUP'))
  // In a terminal, Ctrl-C reaches the program directly. A second signal could mean "at once" to it.
  process.on('SIGINT', () => process.stdin.isTTY || child.kill('SIGINT'))
  // npm dies of a signal without passing it on. Without this, a server would run for ever.
  const parent = process.ppid
  setInterval(() => process.ppid === parent || child.kill('SIGTERM'), orphanCheckMs).unref()
  return new Promise((resolve, reject) => {
    child.once('error', reject)
    child.once('exit', (code, signal) =>
      resolve(signal === null ? (code ?? 1) : 128 + constants.signals[signal]),
    )
  })
}

/** @param {string} message @param {string} advice */
function fail(message, advice) {
  console.error(`✗ ${message}\n  ${advice}`)
  process.exit(1)
}
