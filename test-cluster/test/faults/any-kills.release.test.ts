// Any process of three servers is killed, or a whole server, while photos change and stores compact. Nothing acknowledged is lost,
// and all copies converge without intervention.
// @module-tag redis
// @module-tag zookeeper
import { expect, onTestFinished, test } from 'vitest'
import type { ClusterMember } from '../../src/cluster/cluster-member.js'
import type { Daemon } from '../../src/cluster/daemon.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { expectExercised } from '../../src/helpers/expect-exercised.js'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { printedRandom, type SeededRandom } from '../../src/helpers/seeded-random.js'
import { until } from '../../src/helpers/until.js'
import { passed } from '../helpers/at-once.js'
import { ChangingPhotos } from '../helpers/changing-photos.js'
import { untilEqual } from '../helpers/equal-copies.js'

const limitMs = fullFaults ? 7_200_000 : 600_000
const equalMsMax = 120_000
const changesPerKill = 40
const clients = 6
/** The first kills hit one process of each kind. */
const kinds = ['server', 'ZooKeeper', 'Redis', 'store', 'replicator', 'coordinator']
const wholeServerEvery = 25
/** While a process starts, it needs the CPU more than the clients do. */
const pauseMs = 300

test('no kill loses an acknowledged write, and all copies converge', { timeout: limitMs }, async () => {
  const random = printedRandom('any kills')
  const kills = faultCount('kills of a process or a server', { short: kinds.length, full: 500 })
  const storeArguments = ['--reserve-bytes', '0', '--compact-grace', '1s']
  const cluster = await TestCluster.start({ servers: 3, shardCount: fullFaults ? 3 : 1, storeArguments })
  onTestFinished(() => cluster.close())
  const photos = new ChangingPhotos(cluster, random)
  const killed: Record<string, number> = {}
  const compactions = { done: 0, killed: 0, idle: 0 }
  const untilChanged = (count: number) => {
    const goal = photos.acknowledged + count
    return until(() => photos.acknowledged >= goal, 'the cluster takes changes')
  }

  for (let kill = 0; kill < kills; kill++) {
    const { kind, victim, members } = chooseVictim(cluster, random, kill)
    const stores = [...cluster.stores.values()]
    const compacted = stores.find((store) => members.includes(store)) ?? random.pick(stores)
    const killAmidChanges = async () => {
      const before = random.between(1, changesPerKill - 10)
      const compacting = compact(cluster, compacted)
      await untilChanged(before)
      await victim.kill()
      await untilChanged(changesPerKill - before)
      return { compacting }
    }
    const { compacting } = await repeatDuring(killAmidChanges(), clients, () => photos.step())
    await repeatDuring(victim.restart(), 1, () => photos.step().then(() => passed(pauseMs)))
    compactions[await compacting]++
    killed[kind] = (killed[kind] ?? 0) + 1
    expect(photos.problems).toEqual([])
    expect(cluster.members.flatMap(({ name, running }) => (running ? [] : [name]))).toEqual([])
    if (kill % 50 === 49) console.log(`${kill + 1} kills, ${photos.acknowledged} changes`)
  }

  console.log(`${photos.acknowledged} acknowledged changes`, { ...photos.counts, killed, compactions })
  const equalMs = await untilEqual(cluster, 2 * equalMsMax)
  console.log(`all copies were equal after ${(equalMs / 1_000).toFixed(1)} s`)
  await photos.checkNodes()
  expect(photos.problems).toEqual([])
  if (!fullFaults) return
  expect(equalMs).toBeLessThan(equalMsMax)
  for (const end of ['done', 'killed'] as const) expectExercised(`compactions ${end}`, compactions[end], 1)
})

function chooseVictim(cluster: TestCluster, random: SeededRandom, kill: number) {
  const kindOf = ({ name }: ClusterMember) => name.slice(0, name.indexOf(' '))
  const server = random.pick(cluster.servers)
  if (kill % wholeServerEvery === 0) return { kind: 'server', victim: server, members: server.members }
  const kind = kinds[kill] ?? kindOf(random.pick(server.members))
  const victim = random.pick(server.members.filter((member) => kindOf(member) === kind))
  return { kind, victim, members: [victim] }
}

/** Repeats `step` with the given concurrency until `work` has ended. */
async function repeatDuring<T>(work: Promise<T>, count: number, step: () => Promise<void>): Promise<T> {
  let isOver = false
  const repeating = Array.from({ length: count }, async () => {
    while (!isOver) await step()
  })
  const [result] = await Promise.all([work.finally(() => (isOver = true)), ...repeating])
  return result
}

async function compact(cluster: TestCluster, store: Daemon): Promise<'done' | 'killed' | 'idle'> {
  const body = JSON.stringify({ garbageRatioMin: 0.05 })
  const headers = { 'Content-Type': 'application/json' }
  return cluster.request(store, { method: 'POST', path: '/-/compact', body, headers }).then(
    (response) => (response.body.includes('"outcome":"removed"') ? 'done' : 'idle'),
    () => 'killed',
  )
}
