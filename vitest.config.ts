// The projects `quick` (npm test) and `slow` (npm run test:full). With `--mode faults` the only project is `faults`, which runs
// for hours. CONTRIBUTING.md has the rules.
import { execFileSync } from 'node:child_process'
import { defaultExclude, defineConfig, type TestUserConfig } from 'vitest/config'
import { catalogue } from './tools/setup/programs.mjs'
import { programTags } from './tools/testing/program-tags.js'
import { SummaryReporter } from './tools/testing/summary-reporter.js'

const minuteMs = 60_000
const tests = '{packages/*,tools,test-cluster}/test/**'
/** Without the defaults, the search follows every link in node_modules, which takes 20 s. */
const notQuick = [...defaultExclude, '**/*.slow.test.ts']

/** The mutation tests use these settings too. Timeouts only end tests that hang. */
export const sharedSettings = {
  // The ZooKeeper client crashes in worker threads, and they share the descriptors that tests count.
  pool: 'forks',
  // Files share their processes: loading the sources again for each file takes longer than most of their tests.
  isolate: false,
  // Node loads the built packages itself, which is faster than transforming them.
  server: { deps: { external: [/packages\/[^/]+\/dist\//] } },
  testTimeout: 8 * minuteMs,
  hookTimeout: 4 * minuteMs,
  expect: { poll: { timeout: minuteMs } },
  tags: Object.keys(catalogue).map((name) => ({ name })),
} satisfies TestUserConfig

export default defineConfig(({ mode }) => ({
  test: {
    projects:
      mode === 'faults'
        ? [
            project({
              name: 'faults',
              include: [`${tests}/faults/**/*.test.ts`, ...filesWithLongCounts()],
              env: { BACKPACK_FAULTS_FULL: '1' },
              testTimeout: 120 * minuteMs,
              hookTimeout: 10 * minuteMs,
            }),
          ]
        : [
            project({ name: 'quick', include: [`${tests}/*.test.ts`], exclude: notQuick }),
            project({ name: 'slow', include: [`${tests}/*.slow.test.ts`] }),
          ],
    globalSetup: 'tools/testing/global-setup.ts',
    // Twice the usual two cores, because tests wait for servers as much as they compute.
    maxWorkers: 4,
    reporters: ['default', new SummaryReporter()],
    // Long runs print their seeds and counts.
    silent: mode === 'faults' ? false : 'passed-only',
    slowTestThreshold: 10_000,
  },
}))

function project(settings: TestUserConfig) {
  const env = { BACKPACK_TEST_SEED: process.env['BACKPACK_TEST_SEED'] ?? '1' }
  const setupFiles = ['tools/testing/file-setup.ts']
  return { plugins: [programTags], test: { ...sharedSettings, env, setupFiles, ...settings } }
}

function filesWithLongCounts(): string[] {
  const args = ['grep', '--untracked', '--files-with-matches', '/fault-count', '--', '*.test.ts']
  return execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' })
    .trim()
    .split('\n')
}
