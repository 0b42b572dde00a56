// @ts-check
// `npm test`, `npm run test:full` and `npm run test:faults`: the set-up, then the tests. The checks of the source run beside the
// tests.

import { checkSteps } from '../setup/check-steps.mjs'
import { buildPackages } from '../setup/build-packages.mjs'
import { installPackages, runScript } from '../setup/prepare.mjs'
import {
  clusterPrograms,
  edgePrograms,
  ensurePrograms,
  gatewayPrograms,
  operationsPrograms,
  imagePrograms,
  s3Programs,
} from '../setup/programs.mjs'
import { installS3Clients, needsS3Clients } from '../setup/s3-clients.mjs'
import { SetupError } from '../setup/setup-error.mjs'
import { Tally } from '../setup/tally.mjs'
import { ensureClient, missingCompilers } from '../setup/zookeeper-client.mjs'
import { chooseForSuite, isSlow } from './choose-tests.mjs'
import { runTests } from './run-tests.mjs'

/**
 * @typedef {object} Suite
 * @property {string} title
 * @property {(file: string) => boolean} holds whether a file belongs to it
 * @property {Record<string, string>} [env]
 * @property {boolean} [checks] whether lint, format and the house rules belong to it
 */

/** By the argument that package.json gives. @type {Record<string, Suite>} */
const suites = {
  quick: { title: 'npm test', holds: (file) => !isSlow(file), checks: true },
  slow: { title: 'npm run test:full', holds: isSlow },
  faults: {
    title: 'npm run test:faults',
    holds: (file) => file.includes('/test/faults/'),
    env: { BACKPACK_FAULTS_FULL: '1' },
  },
}

await runScript(async () => {
  const [suiteName = 'quick', ...args] = process.argv.slice(2)
  const suite = suites[suiteName]
  if (suite === undefined)
    throw new SetupError(`There is no suite ${suiteName}.`, Object.keys(suites).join(', '))
  const { title, env, checks = false } = suite
  const { files, name } = chooseForSuite(args, suite.holds)
  const tally = new Tally()
  await prepare(tally, files.some(needsS3Clients))
  const tests = tally.count(title, () => runTests({ title, files, name, env }))
  if (checks && args.length === 0) for (const { title, work } of checkSteps()) await tally.count(title, work)
  await tests
  return tally.finish()
})

/**
 * The downloads run at the same time, because they wait for the network and not for each other.
 *
 * @param {Tally} tally
 * @param {boolean} withS3Clients
 */
async function prepare(tally, withS3Clients) {
  const programs = [
    ...clusterPrograms,
    ...edgePrograms,
    ...gatewayPrograms,
    ...operationsPrograms,
    ...imagePrograms,
    ...(await missingCompilers()),
  ]
  if (withS3Clients) programs.push(...s3Programs)
  const installed = tally.require('Programs', () => ensurePrograms(programs))
  await installPackages()
  if (withS3Clients) await tally.require('S3 clients', installS3Clients)
  await installed
  await tally.require('ZooKeeper client', ensureClient)
  await tally.require('Build', () => buildPackages())
}
