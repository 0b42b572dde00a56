// The programs besides Node that tests, benchmarks and `npm run cluster` start, and their installation. `npm start` needs none.

import { spawnSync } from 'node:child_process'
import { existsSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { condaPrefixOf, findProgram, run, workspaceRoot } from './commands.mjs'
import { step } from './console.mjs'
import { SetupError } from './setup-error.mjs'

/**
 * @typedef {object} Program
 * @property {readonly string[]} [commands] that must be on PATH
 * @property {() => boolean} [isThere] checks what is not a command
 * @property {() => readonly string[]} [debian] its packages; default: those named like its missing commands
 * @property {readonly string[]} [setup] a command that completes the installation and needs no root
 * @property {string} [elsewhere] what to install without Debian's packages; default: its commands
 */

const jars = ['/usr/share/java/zookeeper.jar', '/usr/share/java/slf4j-nop.jar']
const compilers = ['g++', 'make', 'python3']
const colourProfile = '/usr/share/color/icc/ghostscript/a98.icc'
const railsGems = ['activestorage', 'aws-sdk-s3', 'railties', 'sqlite3', 'webrick']
/** Another Python on PATH would not see Debian's packages. */
export const python = existsSync('/usr/bin/python3') ? '/usr/bin/python3' : 'python3'
export const s3ClientsFolder = join(workspaceRoot, 'tools', 's3-clients')
export const frameworksFolder = join(workspaceRoot, 'tools', 'test-frameworks')
export const ipxFolder = join(workspaceRoot, 'tools', 'bench', 'images', 'ipx')
export const pythonPackages = join(s3ClientsFolder, 'site-packages')

/** By the names that test files use as tags. @type {Readonly<Record<string, Program>>} */
export const catalogue = {
  linux: { isThere: () => process.platform === 'linux', elsewhere: 'Linux' },
  // Other systems lock a file when they open it. See tools/testing/hide-flock.ts.
  flock: {
    isThere: () => process.platform !== 'linux' || !isMissing('flock'),
    debian: () => ['util-linux'],
    elsewhere: 'flock on PATH',
  },
  redis: {
    commands: ['redis-server'],
    elsewhere: 'Redis 7 or newer (macOS: brew install redis; Fedora: dnf install redis)',
  },
  zookeeper: {
    commands: ['java'],
    isThere: () => jars.every((jar) => existsSync(jar)),
    debian: () => [
      // Debian's package `zookeeper` would add a desktop's Java and a service to these jars.
      ...(jars.every((jar) => existsSync(jar)) ? [] : ['libzookeeper-java', 'libslf4j-java']),
      ...(isMissing('java') ? ['default-jre-headless'] : []),
    ],
    elsewhere: `Java 11 or newer, and ZooKeeper 3.8 as ${jars.join(' and ')}`,
  },
  // Clusters work without it, so only the tests of this client need it.
  'zookeeper-native': {
    isThere: canLoadZooKeeperClient,
    debian: () => compilers.filter(isMissing),
    setup: ['node', 'tools/bootstrap.mjs', 'pnpm', 'rebuild', '--recursive', 'zookeeper'],
    elsewhere: `${compilers.join(', ')}, to compile the npm package zookeeper`,
  },
  nginx: {
    commands: ['nginx'],
    isThere: () =>
      ['/usr/lib', '/usr/lib64', '/usr/share'].some((folder) =>
        existsSync(join(folder, 'nginx/modules/ngx_http_image_filter_module.so')),
      ),
    debian: () => ['nginx', 'libnginx-mod-http-image-filter'],
    elsewhere: 'nginx with the dynamic module ngx_http_image_filter_module.so',
  },
  imagemagick: {
    commands: ['convert', 'exiftool', 'rsvg-convert'],
    isThere: () => existsSync(colourProfile),
    debian: () => ['imagemagick', 'libimage-exiftool-perl', 'libgs-common', 'librsvg2-bin'],
    elsewhere: `ImageMagick, ExifTool, rsvg-convert and Ghostscript's ${colourProfile}`,
  },
  namespaces: {
    commands: ['ip', 'nft', 'nsenter', 'unshare'],
    isThere: () => spawnSync('unshare', ['--net', '--mount', 'true']).status === 0,
    debian: () => [...(isMissing('ip') ? ['iproute2'] : []), ...(isMissing('nft') ? ['nftables'] : [])],
    elsewhere: 'root on Linux, with iproute2, nftables and util-linux',
  },
  ffmpeg: { commands: ['ffmpeg', 'ffprobe'], debian: () => ['ffmpeg'] },
  // Neither Debian nor conda-forge has it.
  imgproxy: { commands: ['imgproxy'], debian: () => [], elsewhere: 'imgproxy 4 on PATH' },
  promtool: { commands: ['promtool'], debian: () => ['prometheus'] },
  rails: {
    commands: ['ruby'],
    isThere: () =>
      spawnSync(
        'ruby',
        railsGems.flatMap((gem) => ['-e', `gem '${gem}'`]),
      ).status === 0,
    debian: () => railsGems.map((gem) => `ruby-${gem}`),
    elsewhere: `Ruby with the gems ${railsGems.join(', ')}`,
  },
  boto3: {
    isThere: () => hasPythonModules('boto3', 'requests'),
    debian: () => ['python3-boto3', 'python3-requests'],
    elsewhere: `boto3 and requests for ${python}`,
  },
  // Debian 12's package of django-storages lacks the S3 backend.
  django: {
    isThere: () => hasPythonModules('django') && existsSync(join(pythonPackages, 'storages')),
    debian: () => [
      ...(hasPythonModules('django') ? [] : ['python3-django']),
      ...(spawnSync('python3', ['-m', 'pip', '--version']).status === 0 ? [] : ['python3-pip']),
    ],
    setup: [
      'python3',
      '-m',
      'pip',
      'install',
      '--no-deps',
      '--target',
      pythonPackages,
      'django-storages==1.14.6',
    ],
    elsewhere: `Django for ${python}, and pip`,
  },
  'aws-cli': {
    isThere: () => findAwsCli() !== undefined,
    debian: () => ['awscli'],
    elsewhere: 'the AWS CLI 2',
  },
  's3-clients': fromNpm(s3ClientsFolder),
  'test-frameworks': fromNpm(frameworksFolder),
  ipx: fromNpm(ipxFolder),
  actionlint: fromCondaForge('actionlint', 'actionlint'),
  minio: fromCondaForge('minio', 'minio-server'),
  mc: fromCondaForge('mc', 'minio-client'),
  ntfy: fromCondaForge('ntfy', 'ntfy'),
  seaweedfs: fromCondaForge('weed', 'seaweedfs'),
  garage: fromCondaForge('garage', 'garage'),
  ...Object.fromEntries(
    [
      'caddy',
      'chromium',
      'curl',
      'firefox-esr',
      'haproxy',
      'openssl',
      'python3',
      'rclone',
      'restic',
      'rsync',
      's3cmd',
      'shellcheck',
      'vmtouch',
      'wget',
      'wrk',
    ].map((name) => [name, { commands: [name] }]),
  ),
}

/** Packages that are not in the workspace, so that `npm start` does not fetch them. @param {string} folder @returns {Program} */
function fromNpm(folder) {
  return {
    isThere: () =>
      changedAtMs(join(folder, 'node_modules/.package-lock.json')) >=
      changedAtMs(join(folder, 'package-lock.json')),
    setup: ['npm', 'ci', '--prefix', folder, '--ignore-scripts', '--no-audit', '--no-fund'],
    elsewhere: `npm ci --prefix ${relative(workspaceRoot, folder)}`,
  }
}

/**
 * A program that Debian lacks. It is not put on PATH, so start it by the path from findProgram().
 * @param {string} command @param {string} name of the package @returns {Program}
 */
function fromCondaForge(command, name) {
  const options = ['--yes', '--quiet', '--override-channels', '--channel', 'conda-forge']
  return {
    commands: [command],
    debian: () => [],
    setup: ['micromamba', 'create', ...options, '--prefix', condaPrefixOf(command), name],
    elsewhere: `${command} on PATH, or micromamba on PATH to install conda-forge's ${name}`,
  }
}

/** Version 2. Version managers of Python often put version 1 on PATH, ahead of Debian's. */
export function findAwsCli() {
  return ['/usr/bin/aws', findProgram('aws')].find(
    (path) => path !== undefined && String(spawnSync(path, ['--version']).stdout).startsWith('aws-cli/2'),
  )
}

/** @param {readonly string[]} names */
export function findMissing(names) {
  return [...new Set(names)].filter((name) => {
    const { commands = [], isThere } = programOf(name)
    return commands.some(isMissing) || isThere?.() === false
  })
}

/**
 * Installs what is missing, as far as this machine and this user allow it. Returns the names that are still missing.
 * @param {readonly string[]} names
 */
export async function installPrograms(names) {
  const missing = findMissing(names)
  const needingDebian = missing.filter((name) => debianPackages(name).length > 0)
  const debianInstalled = installDebian(needingDebian.flatMap(debianPackages))
  const setUp = async (/** @type {string} */ name) => {
    const { setup = [] } = programOf(name)
    const canSetUp = setup[0] !== undefined && !isMissing(setup[0]) && debianPackages(name).length === 0
    if (canSetUp) await attempt(`Setting up ${name}`, setup)
  }
  // Those that use the same installer run one after the other, because they share its cache.
  const installerOf = (/** @type {string} */ name) => programOf(name).setup?.[0]
  const setUpAll = async (/** @type {string | undefined} */ installer) => {
    const group = missing.filter((each) => installerOf(each) === installer)
    if (group.some((name) => needingDebian.includes(name))) await debianInstalled
    for (const name of group) await setUp(name)
  }
  await Promise.all([...new Set(missing.map(installerOf))].map(setUpAll))
  return findMissing(missing)
}

/** @param {readonly string[]} packages */
async function installDebian(packages) {
  const asRoot = packages.length === 0 || isMissing('apt-get') ? undefined : findWayToRoot()
  if (asRoot === undefined) return
  const command = [...asRoot, 'sh', join(workspaceRoot, 'tools/setup/install-debian.sh'), ...packages]
  await attempt(`Installing Debian's ${packages.join(', ')} (no service is started)`, command)
}

/** As installPrograms(), but throws SetupError if something is still missing. @param {readonly string[]} names */
export async function ensurePrograms(names) {
  const missing = await installPrograms(names)
  if (missing.length > 0) throw new SetupError(`Missing: ${missing.join(', ')}.`, howToInstall(missing))
}

/** Instructions for a person, in several lines. @param {readonly string[]} names */
export function howToInstall(names) {
  const packages = names.flatMap(debianPackages).join(' ')
  const debian = `On Debian or Ubuntu: sudo apt-get install --no-install-recommends ${packages}`
  const elsewhere = names.map((name) => {
    const { commands = [], elsewhere = `${commands.join(' and ')} on PATH` } = programOf(name)
    return `${name} needs ${elsewhere}`
  })
  return [...elsewhere, ...(packages === '' ? [] : [debian])].join('\n')
}

/** @param {string} name */
function programOf(name) {
  const program = catalogue[name]
  if (program === undefined) throw new TypeError(`tools/setup/programs.mjs knows no program ${name}`)
  return program
}

/** @param {string} name */
function debianPackages(name) {
  const { debian, commands = [] } = programOf(name)
  return debian?.() ?? commands.filter(isMissing)
}

/** Prints the output of a command that fails. @param {string} title @param {readonly string[]} command */
async function attempt(title, [program = '', ...args]) {
  const { exitCode, output } = await step(title, () => run(program, args))
  if (exitCode !== 0) process.stderr.write(output)
}

/** What to put before a command that needs root. Undefined if that would need a password. */
function findWayToRoot() {
  if (process.getuid?.() === 0) return []
  return spawnSync('sudo', ['-n', 'true']).status === 0 ? ['sudo', '-n'] : undefined
}

/** The client is an optional package that compiles when it is installed. */
function canLoadZooKeeperClient() {
  const cwd = join(workspaceRoot, 'packages', 'cluster-model')
  return spawnSync(process.execPath, ['--eval', "require('zookeeper')"], { cwd }).status === 0
}

/** Finds them without the time that importing takes. @param {readonly string[]} modules */
function hasPythonModules(...modules) {
  const script = 'import sys, importlib.util as util; sys.exit(not all(map(util.find_spec, sys.argv[1:])))'
  return spawnSync(python, ['-c', script, ...modules]).status === 0
}

/** @param {string} command */
function isMissing(command) {
  return findProgram(command) === undefined
}

/** @param {string} path */
function changedAtMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
}
