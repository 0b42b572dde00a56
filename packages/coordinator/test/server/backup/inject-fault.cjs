// Preloaded into a command. It kills it just before its KILL_AT_STEP-th rename, removal or sync, or fails writes after FREE_BYTES.
const fs = require('node:fs')

let stepsLeft = Number(process.env['KILL_AT_STEP'])
let freeBytes = Number(process.env['FREE_BYTES'])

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

const step = () => --stepsLeft !== 0 || process.kill(process.pid, 'SIGKILL')
intercept(fs.promises, 'rename', step)
intercept(fs.promises, 'rm', step)
intercept(fs, 'fdatasync', step)
intercept(fs, 'write', (args) => {
  freeBytes -= Buffer.isBuffer(args[1]) ? args[1].length : 0
  if (!(freeBytes < 0)) return true
  const done = /** @type {(error: Error) => void} */ (args.at(-1))
  done(Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }))
  return false
})
require('node:module').syncBuiltinESMExports()
