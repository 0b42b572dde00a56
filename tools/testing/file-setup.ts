// Runs in the worker before each test file.
import { configureGlobal } from 'fast-check'
import { delimiter, join } from 'node:path'
import { afterAll, expect, vi } from 'vitest'
import { WorkerWatch } from '../../test-cluster/src/helpers/worker-watch.js'
import { catalogue } from '../setup/programs.mjs'
import { measureCost } from './file-cost.js'
import { setFlockHidden } from './hide-flock.js'
import { requireNoLeftovers } from './leftovers.js'
import { programsOf } from './program-tags.js'

const { BACKPACK_TEST_SEED: seed, BACKPACK_UNTAGGED: untagged = '', PATH = '' } = process.env
if (seed !== undefined) configureGlobal({ seed: Number(seed) })

// A vitest that a test starts is no part of this run, and must not use its record.
delete process.env['BACKPACK_CI_RECORD']

// The files share a process and a machine, so what one of them uses would raise alarms in the servers of another.
process.env['BACKPACK_LIMIT_WARNINGS'] = 'off'

// A file can start only the programs in its tags, so a missing tag is also noticed where everything is installed.
const { testPath = '' } = expect.getState()
const tags = programsOf(testPath)
const hidden = Object.keys(catalogue).filter((name) => !tags.includes(name))
const folders = PATH.split(delimiter).filter((folder) => !folder.startsWith(untagged))
process.env['PATH'] = [...hidden.map((name) => join(untagged, name)), ...folders].join(delimiter)

// With this variable, each start of Node takes more than twice the CPU time. Only the files that install packages need it.
const certificates = (process.env['BACKPACK_TEST_CA_CERTS'] ??= process.env['NODE_EXTRA_CA_CERTS'] ?? '')
const installs = testPath.includes('tools/test/install/')
if (installs && certificates !== '') process.env['NODE_EXTRA_CA_CERTS'] = certificates
else delete process.env['NODE_EXTRA_CA_CERTS']

const watch = WorkerWatch.get()
// The hook below does not run for a file that is skipped, fails to load, or fails in a hook of its own.
watch.forget()
vi.useRealTimers()
setFlockHidden(!tags.includes('flock'))
const finishMeasuring = measureCost(watch)

// The first hook that is registered runs last, after the file has cleaned up.
afterAll(async ({}, file) => {
  try {
    await requireNoLeftovers(watch)
  } finally {
    file.meta.cost = finishMeasuring()
  }
})
