// An embedded server shares the timers of its process. If a test replaces them with fakes that stand still, every request hangs.
const checkEveryMs = 1_000
const failedChecksMin = 2
const advice =
  "Backpack cannot respond, because the timers of this process stand still. Let fake timers advance: vi.useFakeTimers({ shouldAdvanceTime: true }) or jest.useFakeTimers({ advanceTimers: true }). Or fake only the date: mock.timers.enable({ apis: ['Date'] }).\n"

/** Fake timers leave this alone, or replace it only later. It does not keep the process alive. */
const realTimeout = AbortSignal.timeout.bind(AbortSignal)

/** Prints advice once, whatever the option `log` is. Returns a function that ends the watch. */
export function watchTimers(): () => void {
  let failedChecks = 0
  let signal: AbortSignal | undefined
  function check(): void {
    // A long pause delays the real timers and the check alike, so it does not count.
    let pending = 2
    const fire = () => void pending--
    setTimeout(fire, 0)
    setImmediate(fire)
    signal = realTimeout(checkEveryMs)
    signal.onabort = () => {
      failedChecks = pending === 0 ? 0 : failedChecks + 1
      if (failedChecks < failedChecksMin) check()
      else process.stderr.write(advice)
    }
  }
  check()
  return () => {
    if (signal !== undefined) signal.onabort = null
  }
}
