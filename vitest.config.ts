// Each project is a stage of a test command, and the stages run one after the other. tools/testing/README.md says which command runs what.
import { execFileSync } from 'node:child_process'
import { defaultExclude, defineConfig, type TestUserConfig } from 'vitest/config'
import { catalogue } from './tools/setup/programs.mjs'
import { internalEntries, sourceOf } from './tools/setup/workspace.mjs'
import { FileOrder } from './tools/testing/file-order.js'
import { foundSeeds, gateSeed } from './tools/testing/gate-seeds.js'
import { programTags } from './tools/testing/program-tags.js'
import { RunRecord } from './tools/testing/run-record.js'
import { SummaryReporter } from './tools/testing/summary-reporter.js'
import { maySkipTag } from './tools/testing/unexpected-skips.js'

const minuteMs = 60_000
const tests = '{packages/*,tools,test-cluster}/test/**'
/** Without the defaults, the search follows every link in node_modules, which takes 20 s. */
const notQuick = [...defaultExclude, '**/*.{slow,timed,release}.test.ts']
/** Tests wait for servers more than they compute, so it takes this many files to keep two cores busy. */
const sharingWorkers = 5
const overloadedWorkers = 8
/** The seeds of the model tests mostly wait, so the long forms divide them among this many processes. */
const modelShares = Math.min(6, process.env['BACKPACK_MODEL_SEEDS']?.split(',').length ?? Infinity)
const { BACKPACK_TEST_SEED: chosenSeed, BACKPACK_CI_RECORD: recordFolder } = process.env
/** .ci/run and long-run.mjs empty the folder unless they resume. */
const record = recordFolder ? new RunRecord({ root: process.cwd(), folder: recordFolder }) : undefined
const passedEarlier = record?.passedEarlier ?? []

/** Saves CPU time in the workers. The other stages run V8 as users do. */
const tunedV8 = {
  // A worker returns to the same code after minutes, and has no spare core for its garbage collector.
  execArgv: [
    '--no-flush-bytecode',
    '--no-parallel-scavenge',
    '--min-semi-space-size=32',
    '--max-semi-space-size=32',
    // Otherwise V8 collects the whole heap, with all loaded sources, after every 64 MB of buffers.
    '--external-memory-accounted-in-global-limit',
    '--initial-old-space-size=512',
  ],
}

/** The mutation tests use these settings too. Timeouts only end tests that hang. */
export const sharedSettings = {
  // The ZooKeeper client crashes in worker threads, and they share the descriptors that tests count.
  pool: 'forks',
  // Files share their processes: loading the sources again for each file takes longer than most of their tests.
  isolate: false,
  // Node loads the built packages itself, which is faster than transforming them.
  server: { deps: { external: [/packages\/[^/]+\/dist\//] } },
  alias: Object.fromEntries(internalEntries.map((entry) => [entry, sourceOf(entry)])),
  // The edits of a mutant are not in the key of this cache, so a suite would meet the sources of an earlier mutant.
  fsModuleCache: false,
  testTimeout: 8 * minuteMs,
  hookTimeout: 4 * minuteMs,
  expect: { poll: { timeout: minuteMs } },
  tags: [...Object.keys(catalogue), maySkipTag].map((name) => ({ name })),
} satisfies TestUserConfig

export default defineConfig(({ mode }) => ({
  test: {
    projects: stagesOf(mode).map(project),
    globalSetup: 'tools/testing/global-setup.ts',
    sequence: { sequencer: FileOrder },
    reporters: ['default', ...(record ? [record] : []), new SummaryReporter(record, mode)],
    passWithNoTests: passedEarlier.length > 0,
    // Long runs print their seeds and counts.
    silent: mode === 'faults' ? false : 'passed-only',
    slowTestThreshold: 10_000,
  },
}))

function stagesOf(mode: string): TestUserConfig[] {
  if (mode === 'faults') {
    const models = `${tests}/faults/owner/*.test.ts`
    const long = {
      env: { BACKPACK_FAULTS_FULL: '1' },
      testTimeout: 120 * minuteMs,
      hookTimeout: 10 * minuteMs,
    }
    return [
      {
        ...long,
        name: 'faults',
        include: [`${tests}/faults/**/*.test.ts`, ...testFilesWith('/fault-count')],
        exclude: [...defaultExclude, models],
      },
      ...Array.from({ length: modelShares }, (_, share) => ({
        ...long,
        name: `models-${share + 1}`,
        include: [models],
        env: { ...long.env, BACKPACK_MODEL_SHARE: `${share}/${modelShares}` },
        maxWorkers: modelShares,
        sequence: { groupOrder: 2 },
      })),
    ]
  }
  if (mode === 'release' || mode === 'search') return longStages({ isGate: mode === 'release' })
  const provide = { hasLongDeadlines: true }
  return [
    { ...tunedV8, provide, name: 'quick', include: [`${tests}/*.test.ts`], exclude: notQuick },
    { ...tunedV8, provide, name: 'slow', include: [`${tests}/*.slow.test.ts`] },
    // These files mostly wait, and one core is enough for each.
    { name: 'timed', include: ['{packages/*,tools}/test/**/*.timed.test.ts'], maxWorkers: 2 },
    { name: 'timed-cluster', include: ['test-cluster/test/**/*.timed.test.ts'], maxWorkers: 1 },
  ]
}

/** The gate before a release, or the search for new bugs. long-run.mjs chooses the seed of a search. */
function longStages({ isGate }: { isGate: boolean }): TestUserConfig[] {
  const seed = chosenSeed ?? String(gateSeed)
  const env = { BACKPACK_TEST_SEED: seed, BACKPACK_FAULTS_RELEASE: '1' }
  const long = { env, provide: { isGate }, testTimeout: 30 * minuteMs }
  const histories = 'test-cluster/test/consistency'
  const timed = `${tests}/*.timed.release.test.ts`
  const furtherSeeds = Object.entries(foundSeeds)
    .filter(([found]) => found !== seed)
    .map(([found, files]) => ({
      ...long,
      name: `seed-${found}`,
      include: [...files],
      env: { ...env, BACKPACK_TEST_SEED: found },
      maxWorkers: 1,
    }))
  const overloaded = {
    ...long,
    name: 'overloaded',
    include: ['{test-cluster/test,packages/server/test/{start,backup,disks,takeover}}/**/*.slow.test.ts'],
    maxWorkers: overloadedWorkers,
  }
  return [
    {
      ...long,
      name: 'release',
      include: [`${tests}/*.release.test.ts`],
      exclude: [...defaultExclude, `${histories}/**`, timed],
      provide: { isGate, hasLongDeadlines: true },
    },
    {
      ...long,
      name: 'histories',
      include: [`${histories}/*history.timed.test.ts`, `${histories}/**/*.release.test.ts`, timed],
      maxWorkers: 1,
    },
    ...(isGate ? furtherSeeds : [overloaded]),
  ]
}

function project(stage: TestUserConfig, position: number) {
  const defaults = {
    env: { BACKPACK_TEST_SEED: chosenSeed ?? '1' },
    setupFiles: ['tools/testing/file-setup.ts'],
    maxWorkers: sharingWorkers,
    // Later stages and runs reuse the transformed sources.
    fsModuleCache: true,
    sequence: { groupOrder: position + 1 },
  }
  const passed = passedEarlier.filter((file) => file.stage === stage.name).map(({ path }) => path)
  const exclude = [...(stage.exclude ?? defaultExclude), ...passed]
  return { plugins: [programTags], test: { ...sharedSettings, ...defaults, ...stage, exclude } }
}

function testFilesWith(pattern: string): string[] {
  const args = ['grep', '--untracked', '--files-with-matches', pattern, '--', '*.test.ts']
  return execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' })
    .trim()
    .split('\n')
}
