// Two shards of two stores, each store in its own process so that it can be killed. The coordinator and the replicator run here.
import {
  addBucket,
  readIfValid,
  repairRequestCodec,
  requestRepair,
  setRetention,
  setShardWritable,
} from '@backpack/cluster-model'
import { silentLog } from '@backpack/system'
import { builtCommand } from '@backpack/test-cluster/built-command'
import { LineProcess } from '@backpack/test-cluster/line-process'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { environmentOf } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { Core } from '../../../src/core/index.js'
import { Daemon } from '../../../../../test-cluster/src/cluster/daemon.js'

export const shards = { '1': ['11', '12'], '2': ['21', '22'] }
export const nodeIds = Object.values(shards).flat()

const weekMs = 7 * 86_400_000

/** Parts are removed soon after their object, and a node counts again as soon as it is back. */
const limits = {
  ...patientLimits,
  probeFailedEveryMs: 20,
  givenUpCopyRetryMs: 20,
  nodeRecoveryMs: 0,
  partsGraceMs: 20,
  nameIndexMs: 60_000,
}

export type ModelCluster = Awaited<ReturnType<typeof modelCluster>>

/** `onLoss` is called for each node that the replicator finds wiped or restored. */
export async function modelCluster(onLoss: (id: string) => void) {
  const stores = new Map(await Promise.all(nodeIds.map(async (id) => [id, await startStore(id)] as const)))
  const store = (id: string) => stores.get(id) as Daemon
  const cluster = await LocalCluster.start({
    shards,
    otherNodes: Object.fromEntries(nodeIds.map((id) => [id, store(id).url])),
  })
  const { tree, treeFile, queue } = cluster
  await addBucket(tree, { name: 'photos' })
  const spoolDirectory = temporaryDirectory()
  const coordinator = await coordinate(cluster, { spoolDirectory, limits })
  const core = coordinator.core as Core
  await cluster.replicate({
    repairEveryMs: weekMs,
    limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20 },
    repairLimits: { lookEveryMs: 200, retryMsMin: 50, retryMsMax: 200 },
    log: {
      ...silentLog,
      warn(fields: { node?: string }, message?: string) {
        if (message === 'a store was wiped or restored') onLoss(fields.node ?? '')
      },
    },
  })

  const retain = async (keepDeletedMs: number) => {
    await setRetention(tree, { keepDeletedMs })
    expect(await core.deliverRetention()).toEqual([])
  }

  /** Resolves when every node is up, has been judged by the replicator, and has its copies. */
  const settle = async () => {
    await untilSettled({ tree, queue, coordinator })
    const isKnown = async () => (await core.status.describe()).servers.every(({ up }) => up)
    await until(isKnown, 'the coordinator sees all stores')
    await retain(weekMs)
  }

  /** Rejects if the store is killed meanwhile. */
  const compact = async (id: string, bytesPerSecondMax?: number) => {
    const response = await fetch(`${store(id).url}/-/compact`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ garbageRatioMin: 0, bytesPerSecondMax }),
    })
    expect(await response.text()).toContain('"result"')
  }

  await settle()
  return {
    photos: () => core.bucket('photos'),
    store,
    settle,
    compact,

    async compactWithoutRetention(id: string) {
      await retain(0)
      await compact(id)
      await retain(weekMs)
    },

    async wipe(id: string) {
      await store(id).kill()
      rmSync(store(id).directory, { recursive: true })
      await store(id).restart()
    },

    /** Overwrites then move to the other shard. */
    async writeOnlyTo(shardId: string | undefined) {
      for (const id of Object.keys(shards)) {
        const writable = shardId === undefined || id === shardId
        await setShardWritable(tree, { id, writable })
        await until(() => core.snapshot().shards.get(id)?.readOnly === !writable, 'the change is known')
      }
    },

    /** Those of a killed rewind would end after two minutes. */
    async endHolds() {
      for (const { directory, url } of stores.values()) {
        const path = join(directory, 'trash-holds.json')
        if (!existsSync(path)) continue
        const { untilMs } = JSON.parse(readFileSync(path, 'utf8')) as { untilMs: object }
        for (const holder of Object.keys(untilMs))
          await (await fetch(`${url}/-/trash/hold?holder=${holder}&ms=0`, { method: 'POST' })).text()
      }
    },

    /** Copies what a killed process has written to one node only. */
    async repair() {
      for (const shard of Object.keys(shards)) {
        const { path } = await requestRepair(
          tree,
          { shard, node: undefined, dryRun: false },
          { mayJoin: false },
        )
        const isDone = async () => (await readIfValid(tree, path, repairRequestCodec))?.result !== undefined
        await until(isDone, `shard ${shard} is repaired`)
      }
    },

    /** See rewind-process.mjs. */
    startRewinder() {
      const options = {
        cluster: { file: treeFile },
        queue: { directory: temporaryDirectory() },
        spoolDirectory,
        limits,
      }
      const program = join(import.meta.dirname, 'rewind-process.mjs')
      const rewinder = new LineProcess(process.execPath, [program, JSON.stringify(options)])
      onTestFinished(async () => void (await rewinder.end()))
      return rewinder
    },
  }
}

async function startStore(id: string): Promise<Daemon> {
  const [port, directory, program] = [
    await freePort(),
    join(temporaryDirectory(), id),
    builtCommand('backpack'),
  ]
  const store = new Daemon({
    ...{ name: `store ${id}`, port, directory, program, logPath: undefined },
    args: [
      ...['serve', directory, '--port', String(port), '--log-level', 'warn', '--reserve-bytes', '0'],
      ...['--compact-garbage', '0', '--compact-grace', '0'],
    ],
    env: environmentOf({}),
    readyUrls: [`http://127.0.0.1:${port}/-/ready`],
  })
  onTestFinished(() => store.kill())
  await store.restart()
  return store
}
