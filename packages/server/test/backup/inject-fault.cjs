// Preloaded into a command. It kills it just before its KILL_AT_STEP-th rename, removal or sync, or fails writes that would
// make DISK_PATH larger than DISK_BYTES. With DIRECTORY_SYNC_ERROR, syncing a directory fails with that code.
const fs = require('node:fs')

let stepsLeft = Number(process.env['KILL_AT_STEP'])
const { DISK_PATH: diskPath = '', DISK_BYTES: diskBytes } = process.env

/**
 * @param {object} owner
 * @param {string} name
 * @param {(args: unknown[]) => boolean} mayRun
 */
function intercept(owner, name, mayRun) {
  const original = /** @type {Record<string, (...args: unknown[]) => unknown>} */ (owner)[name]
  /** @param {unknown[]} args */
  const replacement = (...args) => (mayRun(args) ? original?.(...args) : undefined)
  Object.assign(owner, { [name]: replacement })
}

/** Taking a lock is no step of the work. @param {unknown[]} args */
const step = ([path]) =>
  /(?:lock|writer)-\d+-[\w.]+$/.test(String(path)) ||
  --stepsLeft !== 0 ||
  process.kill(process.pid, 'SIGKILL')
intercept(fs.promises, 'rename', step)
intercept(fs.promises, 'rm', step)
intercept(fs, 'fdatasync', step)
intercept(fs, 'write', (args) => {
  if (diskBytes === undefined || !Buffer.isBuffer(args[1])) return true
  const sizes = fs
    .readdirSync(diskPath, { recursive: true, encoding: 'utf8' })
    .map((name) => fs.statSync(`${diskPath}/${name}`, { throwIfNoEntry: false })?.size ?? 0)
  if (sizes.reduce((sum, size) => sum + size, args[1].length) <= Number(diskBytes)) return true
  const done = /** @type {(error: Error) => void} */ (args.at(-1))
  done(Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }))
  return false
})
intercept(fs, 'fsync', ([fd, done]) => {
  const code = process.env['DIRECTORY_SYNC_ERROR']
  if (code === undefined || !fs.fstatSync(Number(fd)).isDirectory()) return true
  const fail = /** @type {(error: Error) => void} */ (done)
  fail(Object.assign(new Error(`${code}: fsync`), { code, syscall: 'fsync' }))
  return false
})
require('node:module').syncBuiltinESMExports()
