// One client cannot block the others: while a greedy one misbehaves, an honest one gets all its responses.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { fullFaults } from '../../src/helpers/fault-count.js'
import { greedyClients } from './greedy-clients.js'
import { GreedyProcess } from './greedy-process.js'
import { behaveWell } from './honest-client.js'
import { connectionsMax, Listener, type ListenerName, listenerNames, type ListenerPlace } from './listener.js'

/** The short form needs no exact figures. BACKPACK_GREEDY_SECONDS sets how long each greedy client runs. */
const measuredMs = Number(process.env['BACKPACK_GREEDY_SECONDS'] ?? (fullFaults ? 5 : 0.15)) * 1_000

let cluster: TestCluster
let greedyProcess: GreedyProcess
const aloneMs = new Map<ListenerName, number>()

beforeAll(async () => {
  cluster = await TestCluster.start({
    shardCount: 1,
    coordinators: 1,
    redises: 1,
    replicators: 0,
    gateway: {},
    storeArguments: ['--connections-max', String(connectionsMax)],
    coordinatorArguments: ['--connections-max', String(connectionsMax)],
  })
  greedyProcess = new GreedyProcess()
  for (const name of listenerNames) {
    const { p99Ms } = await behaveWell(new Listener(placeOf(name)), 'alone', measuredMs)
    aloneMs.set(name, p99Ms)
  }
})

afterAll(async () => {
  await greedyProcess?.close()
  await cluster?.close()
})

describe.each(greedyClients)('$name', (greedy) => {
  it.each(listenerNames)('does not stop the other clients of a %s', async (name) => {
    const place = placeOf(name)
    await greedyProcess.begin(greedy.name, place)
    try {
      const { errors, p99Ms, medianMs } = await behaveWell(
        new Listener(place),
        greedy.name.replaceAll(' ', '-'),
        measuredMs,
      )
      console.log(
        `${greedy.name}, ${name}: p99 ${p99Ms.toFixed()} ms, alone ${aloneMs.get(name)?.toFixed()} ms, median ${medianMs.toFixed(1)} ms`,
      )
      expect(errors).toEqual([])
    } finally {
      await greedyProcess.stop()
    }
  })
})

function placeOf(name: ListenerName): ListenerPlace {
  const { url } = name === 'gateway' ? cluster.gateway(1) : cluster[name](1)
  return { name, url }
}
