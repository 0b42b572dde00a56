// Makes Node on Linux behave as on Windows or macOS, where that matters to Backpack. windows.cjs and macos.cjs are preloaded through
// NODE_OPTIONS, so they also apply to child processes and threads. Paths keep their POSIX form, and native addons are not affected.
'use strict'

const childProcess = require('node:child_process')
const fs = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')
const { join } = require('node:path')

const { readdirSync, readFileSync, readlinkSync, statSync } = fs
const { spawnSync } = childProcess
const { O_APPEND, O_EXCL, O_RDWR, O_WRONLY } = fs.constants
const darwinFlags = { sharedLock: 0x10, exclusiveLock: 0x20 }
const windowsExclusiveFlag = 0x1000_0000
const windowsSignals = [undefined, 0, 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGKILL']
/** It stays readable, even if it is below /var. */
const checkout = join(__dirname, '../../../')

/** The simulation reads the real /proc. */
let isInspecting = false

/** @param {'win32' | 'darwin'} platform */
exports.simulate = (platform) => {
  // Libraries must still load their binaries for Linux.
  Object.defineProperty(process, 'platform', {
    get: () =>
      /\/packages\/[\w-]+\/dist\//.test(new Error().stack?.split('\n')[2] ?? '') ? platform : 'linux',
  })
  const missing = platform === 'win32' ? /^\/(?:proc|sys|var|dev(?!\/shm\/|\/null))\b/ : /^\/(?:proc|sys)\b/
  const isMissing = (/** @type {unknown} */ path) =>
    missing.test(String(path)) && !String(path).startsWith(checkout)
  for (const name of ['open', 'readFile', 'readdir', 'readlink', 'stat', 'access'])
    before(name, ([path]) => isMissing(path) && fail('ENOENT', name, path))
  const { existsSync } = fs
  fs.existsSync = (path) => !isMissing(path) && existsSync(path)
  const programs = [process.execPath, ...(platform === 'darwin' ? ['sh', '/bin/sh'] : [])]
  const find = (/** @type {string} */ program) =>
    programs.includes(program) ? program : `/missing/${program}`
  replace(childProcess, 'spawnSync', (original, [program, ...rest]) => original(find(program), ...rest))
  replace(childProcess.ChildProcess.prototype, 'spawn', (original, [options]) =>
    original({ ...options, file: find(options.file) }),
  )
  if (platform === 'win32') {
    simulateWindowsFiles()
    simulateWindowsProcesses()
  } else simulateDarwinLocks()
  syncBuiltinESMExports()
}

/** As in src/win/fs.c of libuv. */
function simulateWindowsFiles() {
  for (const name of ['open', 'mkdir', 'lstat', 'rename']) {
    before(name, (args) => {
      for (const at of name === 'rename' ? [0, 1] : [0]) {
        if (typeof args[at] !== 'string') continue
        args[at] = args[at].replaceAll('\\', '/')
        // A colon would name a hidden stream of another file, and NUL is a device. Neither is an error that a program could handle.
        if (/[:*?"<>|]|\/nul(?:\.|$)/i.test(args[at])) fail('EIO', name, args[at])
      }
    })
  }
  before('rename', ([, to]) => {
    if (openFilesOf(process.pid).includes(to) || statSync(to, { throwIfNoEntry: false })?.isDirectory())
      fail('EPERM', 'rename', to)
  })
  // LevelDB does not let others remove a file that it has open, under any of its names.
  for (const name of ['rm', 'unlink']) {
    before(name, ([path]) => {
      const isShared = (statSync(path, { throwIfNoEntry: false })?.nlink ?? 0) > 1
      if (isShared && String(path).includes('.ldb')) fail('EBUSY', 'unlink', path)
    })
  }
  before('open', (args) => {
    const [path, flags] = args
    const isNew = typeof flags === 'number' ? (flags & O_EXCL) !== 0 : String(flags).includes('x')
    if (isNew && openFilesOf(process.pid).includes(`${path} (deleted)`)) fail('EPERM', 'open', path)
    if (typeof flags !== 'number' || (flags & windowsExclusiveFlag) === 0) return
    if (processGroup().some((pid) => openFilesOf(pid).includes(path))) fail('EBUSY', 'open', path)
    args[1] = flags & ~windowsExclusiveFlag
  })
  const checkSync = (/** @type {number} */ fd) =>
    (flagsOf(fd) & (O_WRONLY | O_RDWR)) === 0 && fail('EPERM', 'fsync')
  const checkTruncate = (/** @type {number} */ fd) =>
    (flagsOf(fd) & O_APPEND) !== 0 && fail('EPERM', 'ftruncate')
  for (const name of ['fsync', 'fdatasync']) before(name, ([fd]) => checkSync(fd))
  before('ftruncate', ([fd]) => checkTruncate(fd))
  replace(fs.promises, 'open', async (original, args) => {
    const handle = await original(...args)
    for (const name of ['sync', 'datasync', 'truncate']) {
      replace(handle, name, async (method, values) => {
        ;(name === 'truncate' ? checkTruncate : checkSync)(handle.fd)
        await method(...values)
      })
    }
    return handle
  })
}

/** There are no user ids, and no signals: a process that is ended from outside exits with 1. */
function simulateWindowsProcesses() {
  delete process.getuid
  replace(process, 'kill', (original, [pid, signal]) =>
    windowsSignals.includes(signal) ? original(pid, signal) : fail('ERR_UNKNOWN_SIGNAL', 'kill'),
  )
  replace(childProcess, 'fork', (original, args) => {
    const child = original(...args)
    replace(child, 'emit', (emit, [event, ...values]) => {
      const isEnded = (event === 'exit' || event === 'close') && values[1] !== null && !child.killed
      return emit(event, ...(isEnded ? [1, null] : values))
    })
    return child
  })
}

/** open(2) takes the locks of flock(2). */
function simulateDarwinLocks() {
  replace(fs, 'openSync', (original, [path, flags, mode]) => {
    const lock = typeof flags === 'number' ? flags & (darwinFlags.sharedLock | darwinFlags.exclusiveLock) : 0
    if (lock === 0) return original(path, flags, mode)
    const fd = original(path, flags & ~lock, mode)
    const kind = lock === darwinFlags.sharedLock ? '-s' : '-x'
    if (spawnSync('flock', [kind, '-n', '3'], { stdio: ['ignore', 'ignore', 'ignore', fd] }).status === 0)
      return fd
    fs.closeSync(fd)
    return fail('EAGAIN', 'open', path)
  })
  replace(fs, 'open', (original, args) => {
    const [path, flags, mode, done] = args
    if (typeof flags !== 'number' || (flags & darwinFlags.exclusiveLock) === 0) return original(...args)
    try {
      return process.nextTick(done, null, fs.openSync(path, flags, mode))
    } catch (error) {
      return process.nextTick(done, error)
    }
  })
}

/**
 * Runs `check` before the synchronous, the callback and the promise form of a function of node:fs. It may throw, or change the arguments.
 * @param {string} name @param {(args: any[]) => unknown} check
 */
function before(name, check) {
  replace(fs, `${name}Sync`, (original, args) => {
    if (!isInspecting) check(args)
    return original(...args)
  })
  replace(fs.promises, name, async (original, args) => {
    check(args)
    return await original(...args)
  })
  replace(fs, name, (original, args) => {
    try {
      check(args)
    } catch (error) {
      return process.nextTick(args.at(-1), error)
    }
    return original(...args)
  })
}

/** @param {any} owner @param {string} name @param {(original: (...args: any[]) => any, args: any[]) => unknown} call */
function replace(owner, name, call) {
  const original = owner[name]
  if (original === undefined) return
  owner[name] = function (/** @type {any[]} */ ...args) {
    return call(original.bind(this), args)
  }
}

/** @param {string} code @param {string} syscall @param {unknown} [path] @returns {never} */
function fail(code, syscall, path = '') {
  throw Object.assign(new Error(`${code}: simulated, ${syscall} ${String(path)}`), { code, syscall, path })
}

/** @template T @param {() => T} read @returns {T | undefined} undefined if the process or the descriptor is gone */
function inspect(read) {
  isInspecting = true
  try {
    return read()
  } catch {
    return undefined
  } finally {
    isInspecting = false
  }
}

/** @param {number} fd */
function flagsOf(fd) {
  const info = inspect(() => readFileSync(`/proc/self/fdinfo/${fd}`, 'latin1')) ?? ''
  return Number.parseInt(/^flags:\s+(\d+)/m.exec(info)?.[1] ?? '2', 8)
}

/** @param {number | string} pid */
function openFilesOf(pid) {
  const descriptors = inspect(() => readdirSync(`/proc/${pid}/fd`)) ?? []
  return descriptors.map((fd) => inspect(() => readlinkSync(`/proc/${pid}/fd/${fd}`)))
}

function processGroup() {
  const groupOf = (/** @type {string} */ pid) =>
    inspect(() => readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ').at(-1)?.split(' ')[2])
  const own = groupOf('self')
  return (inspect(() => readdirSync('/proc')) ?? []).filter(
    (pid) => /^\d+$/.test(pid) && groupOf(pid) === own,
  )
}
