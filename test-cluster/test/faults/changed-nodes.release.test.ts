// A store is wiped, or restored from last week's backup, while the cluster is in use. Its refill is killed repeatedly.
// @module-tag redis
// @module-tag zookeeper
import { cpSync, rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pathOf } from '../../src/cluster/cluster-client.js'
import type { Daemon } from '../../src/cluster/daemon.js'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { temporaryDirectory } from '../../src/helpers/temporary-directory.js'
import { until } from '../../src/helpers/until.js'
import { AcknowledgedUploads } from '../helpers/acknowledged-uploads.js'
import { untilEqual } from '../helpers/equal-copies.js'
import { untilQueueDelivers } from '../helpers/redis-tasks.js'

const limitMs = fullFaults ? 900_000 : 180_000
/** A file counts as a copy if it is a second younger than its volume. */
const copyAgeMs = 1_100
const missedPhotoBytes = fullFaults ? 20_000 : 100_000
const [deletedCount, keptCount] = fullFaults ? [20, 40] : [4, 4]
/** Pause between two requests of a client, so that starting processes get CPU time. */
const pauseMs = fullFaults ? 5 : 100

describe('a store of a cluster in use', () => {
  let cluster: TestCluster

  beforeAll(async () => {
    // Slow enough to be killed in the middle.
    cluster = await TestCluster.start({ shardCount: 1, replicatorArguments: ['--bandwidth', '4mb'] })
  }, limitMs)

  afterAll(async () => {
    await cluster.close()
  })

  async function usedBytes(): Promise<number> {
    const { body } = await cluster.request(cluster.store(2), { path: '/-/stats' })
    return (JSON.parse(body.toString()) as { usedBytes: number }).usedBytes
  }

  /** Kills the replicator that fills store 2, or the store. Returns how often that was before the store had `wholeBytes`. */
  async function killRefill(kills: number, wholeBytes: number): Promise<number> {
    for (let kill = 0; kill < kills; kill++) {
      // Some kills come right after photos have arrived.
      const bytesMin = kill % 5 === 2 ? (await usedBytes()) + 50 * missedPhotoBytes : 0
      let leader: Daemon | undefined
      const isInFlight = async () => {
        await delay(100)
        leader = await findRepairing()
        return (await usedBytes()) >= Math.min(wholeBytes, leader === undefined ? wholeBytes : bytesMin)
      }
      await until(isInFlight, 'the refill is under way', limitMs)
      if (leader === undefined || (await usedBytes()) >= wholeBytes) return kill
      await (kill % 2 === 0 ? leader : cluster.store(2)).restart()
    }
    return kills
  }

  async function findRepairing(): Promise<Daemon | undefined> {
    for (const replicator of [cluster.replicator(1), cluster.replicator(2)]) {
      const { body } = await cluster.request(replicator, { path: '/-/metrics' })
      if (/^backpack_replicator_repairing [1-9]/m.test(body.toString())) return replicator
    }
    return undefined
  }

  it.each(['is emptied', 'is restored from a backup'])(
    'that %s is equal again, and no reader notices',
    async (what) => {
      const store = cluster.store(2)
      const headers = () => ({ 'X-Backpack-Shard': '1' })
      const uploads = new AcknowledgedUploads(cluster, what, { headers })
      const count = faultCount(`photos before a store ${what}`, { short: 40, full: 5_000 })
      await uploads.several(deletedCount + keptCount)
      const isKnown = async () =>
        (await cluster.request(store, { path: '/-/lineage' })).body.includes('"node"')
      await pollUntil(isKnown, 'a replicator knows the store')
      const backup = temporaryDirectory()
      await delay(copyAgeMs)
      cpSync(store.directory, backup, { recursive: true, preserveTimestamps: true })
      const [deleted, kept] = [
        uploads.acknowledged.slice(0, deletedCount),
        uploads.acknowledged.slice(deletedCount),
      ]
      for (const { shardId, name } of deleted) {
        const path = `/${shardId}:${pathOf(name).slice(1)}`
        expect((await cluster.request(cluster.coordinator(1), { method: 'DELETE', path })).status).toBe(204)
      }
      uploads.acknowledged.splice(0, deleted.length)
      const missed = new AcknowledgedUploads(cluster, `${what}, missed`, {
        headers,
        sizeBytes: () => missedPhotoBytes,
      })
      await missed.several(count)
      // What only this store has would be lost with its directory.
      await untilEqual(cluster, limitMs)
      // Copies need not take exactly as much space as the originals.
      const wholeBytes = (await usedBytes()) - (count * missedPhotoBytes) / 10

      let isOver = false
      const wrong = new Set<string>()
      const read = async (through: number) => {
        while (!isOver) {
          for (const { shardId, name } of kept) {
            const { status } = await cluster.read(shardId, name, { through })
            if (status !== 200) wrong.add(`a photo: ${status}`)
            await uploads.one()
            await delay(pauseMs)
          }
          for (const { shardId, name } of deleted) {
            const { status } = await cluster.read(shardId, name, { through })
            if (status !== 410) wrong.add(`a deleted photo: ${status}`)
          }
        }
      }
      const reading = [1, 2].map((through) => read(through))
      await store.kill()
      rmSync(store.directory, { recursive: true })
      if (what !== 'is emptied')
        cpSync(backup, store.directory, { recursive: true, preserveTimestamps: true })
      await store.restart()
      const kills = faultCount('kills of a refill', { short: 2, full: 10 })
      const killed = await killRefill(kills, wholeBytes)
      console.log(`${killed} kills came before the refill had ended`)
      await expect.poll(usedBytes, { timeout: limitMs, interval: 200 }).toBeGreaterThan(wholeBytes)
      const answersForAll = async () => {
        const responses = await Promise.all(
          deleted.map(({ shardId, name }) =>
            Promise.all(cluster.nodesOf(shardId).map((id) => cluster.getFrom(id, name))),
          ),
        )
        return responses.flat().every(({ status }) => status === 410)
      }
      await untilQueueDelivers(cluster, answersForAll, 'all nodes know the deletes', limitMs)
      isOver = true
      await Promise.all(reading)
      expect([...wrong]).toEqual([])
      expect(uploads.refused).toEqual([])
      await untilEqual(cluster, limitMs)
      for (const each of [uploads, missed]) await each.untilEverywhere(limitMs)
      if (fullFaults) expect(killed).toBe(kills)
    },
    limitMs,
  )
})
