// @module-tag linux
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { findLeaks } from './find-leaks.js'

const cluster = sharedServers({ redis: 1 })

test.each([
  ['a server with a replica', 1_000, { hasReplica: true }],
  ['two workers with TLS', 200, { hasWorkers: true }],
  ['a member of a cluster', 200, { cluster }],
  ['the history and the configuration', 100, { isAdministered: true }],
])('nothing leaks in %s', { timeout: 180 * 60_000 }, async (_name, repetitions, setup) => {
  expect(await findLeaks(setup, Number(process.env['BACKPACK_LEAK_REPETITIONS'] ?? repetitions))).toEqual({})
})
