// The vitest configuration of every package: `export default packageTests()`.
import { defineConfig } from 'vitest/config'

/** The suites under test/faults read this themselves: unset means short counts. */
const fullFaults = process.env['BACKPACK_FAULTS_FULL'] === '1'

const minuteMs = 60_000

/** Limits are there only to end what hangs: on a busy machine a dozen processes take a minute to start. */
export function packageTests() {
  return defineConfig({
    test: {
      // Child processes, since worker threads share the descriptors and the pool that the tests count.
      pool: 'forks',
      // Files share their processes: loading the sources anew for each takes longer than most of their tests.
      isolate: false,
      include: ['test/**/*.test.ts'],
      testTimeout: fullFaults ? 60 * minuteMs : 8 * minuteMs,
      hookTimeout: fullFaults ? 10 * minuteMs : 4 * minuteMs,
      expect: { poll: { timeout: minuteMs } },
    },
  })
}
