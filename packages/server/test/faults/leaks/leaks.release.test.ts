// @module-tag linux
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { findLeaks, type Stage } from './find-leaks.js'
import { hangingPeers, outage, reconnections } from './outages.js'
import { acls, background, commands, configuration, heartbeat, history, requests } from './requests.js'
import type { Setup } from './site.js'

const cluster = sharedServers({ redis: 1 })
const repetitionsMax = Number(process.env['BACKPACK_LEAK_REPETITIONS'] ?? Infinity)
const { jobs, backup } = background
const { origin: _origin, ...requestsWithoutOrigin } = requests
/** A day keeps their figures, up to bucketsMax in day-figures.ts. */
const ofRemovedBuckets = /\{requests,clientErrors,/
/** For the further setups. */
const everything: Stage = { kinds: { ...requests, jobs }, repetitions: 20, clients: 4 }

test.each<[string, Setup, Stage[]]>([
  [
    'an administered server',
    { isAdministered: true },
    [
      { kinds: { heartbeat }, repetitions: 2_000 },
      { kinds: { ...configuration, history }, repetitions: 20, bounded: ofRemovedBuckets },
      { kinds: commands, repetitions: 40 },
      { kinds: { backup }, repetitions: 200 },
      { kinds: { ...requestsWithoutOrigin, jobs }, repetitions: 5 },
      { kinds: { acls }, repetitions: 2_000, clients: 32 },
    ],
  ],
  [
    'a server with a replica',
    { hasReplica: true },
    [
      everything,
      reconnections('the replica', 20),
      outage('the replica', 'hangs', 200),
      outage('the replica', 'refuses', 2_000),
    ],
  ],
  ['two workers with TLS', { hasWorkers: true }, [everything]],
  [
    'a member of a cluster',
    { cluster },
    [
      everything,
      ...(['Redis', 'ZooKeeper'] as const).flatMap((link) => [
        reconnections(link, 20),
        outage(link, 'hangs', 200),
        outage(link, 'refuses', 200),
      ]),
      hangingPeers(100),
    ],
  ],
])('nothing leaks in %s', { timeout: 60 * 60_000 }, async (_name, setup, stages) => {
  const limited = stages.map((stage) => ({
    ...stage,
    repetitions: Math.min(stage.repetitions, repetitionsMax),
  }))
  expect(await findLeaks(setup, limited)).toEqual({})
})
