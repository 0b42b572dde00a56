// Preloaded into a command, this puts its system clock ahead by TEST_CLOCK_AHEAD_MS, which may be negative. The variable is read at each
// use, so that the commands of one host can have different clocks. TEST_UPTIME_AHEAD_MS does the same for the uptime. Raising both is what a
// suspension of the machine looks like, so that time really passes.
const fs = require('node:fs')
const os = require('node:os')

const realUptime = os.uptime
const realNow = Date.now

os.uptime = () => realUptime() + Number(process.env['TEST_UPTIME_AHEAD_MS'] ?? 0) / 1_000
Date.now = () => realNow() + Math.round(Number(process.env['TEST_CLOCK_AHEAD_MS'] ?? 0))
globalThis.Date = new Proxy(Date, {
  construct: (real, args) =>
    /** @type {object} */ (Reflect.construct(real, args.length === 0 ? [real.now()] : args)),
})

// The kernel dates files by the real clock, and a new one must not look old.
const realStat = fs.statSync
Object.assign(fs, {
  /** @param {string} path @param {import('node:fs').StatSyncOptions} options */
  statSync(path, options) {
    const stat = realStat(path, options)
    if (typeof stat?.mtimeMs === 'number' && Math.abs(stat.mtimeMs - realNow()) < 60_000)
      stat.mtimeMs += Date.now() - realNow()
    return stat
  },
})
