// Preloaded into a command, this puts its system clock ahead by TEST_CLOCK_AHEAD_MS, which may be negative. The variable is read at each
// use, so that the commands of one host can have different clocks.
const realNow = Date.now

Date.now = () => realNow() + Math.round(Number(process.env['TEST_CLOCK_AHEAD_MS'] ?? 0))
globalThis.Date = new Proxy(Date, {
  construct: (real, args) =>
    /** @type {object} */ (Reflect.construct(real, args.length === 0 ? [real.now()] : args)),
})
