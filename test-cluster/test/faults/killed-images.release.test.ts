// Stores, the image server and its child processes are killed while variants are rendered. Each has one byte-exact correct result.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { photoPath } from '../../src/cli/describe-cluster.js'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { workspaceFolder } from '../../src/cluster/workspace-programs.js'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { send } from '../../src/helpers/http-request.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { until } from '../../src/helpers/until.js'
import { passed } from '../helpers/at-once.js'

const sizes = ['w=100', 'w=300&fm=webp', 'w=500&fit=clip&fm=png']

test('no partial image is ever served or stored', { timeout: 1_800_000 }, async () => {
  const kills = faultCount('kills while sizes are made', { short: 4, full: 60 })
  const random = printedRandom('kills of images')
  const cluster = await TestCluster.start({ shardCount: 1, redises: 1, coordinators: 1, replicators: 1 })
  onTestFinished(() => cluster.close())
  const server = await cluster.addImageServer()
  const body = readFileSync(join(workspaceFolder(), photoPath))
  const upload = async (name: string) =>
    (
      await send(cluster.coordinator(1).port, 'PUT', `/${name}`, {
        body,
        headers: { 'X-Backpack-Shard': '1' },
      })
    ).status === 200
  const request = (name: string, size: string) =>
    send(server.port, 'GET', `/1:${name}?${size}`).catch(() => undefined)
  await pollUntil(() => upload('first'), 'a photo is stored')
  let right: Awaited<ReturnType<typeof request>>[] = []
  const rightStatuses = async () => {
    right = await Promise.all(sizes.map((size) => request('first', size)))
    return right.map((response) => response?.status)
  }
  await expect.poll(rightStatuses).toEqual([200, 200, 200])
  const [names, wrong]: [string[], string[]] = [[], []]
  let served = 0
  const look = async (name: string) => {
    const responses = await Promise.all(sizes.map((size) => request(name, size)))
    for (const [at, response] of responses.entries()) {
      if (response === undefined || response.status === 503) continue
      if (response.status === 200 && response.body.equals(right[at]!.body)) served++
      // A node that has just come back may be the only one that is known to be up, and still lack the photo.
      else if (response.status !== 404) wrong.push(`${name}?${sizes[at]}: ${response.status}`)
    }
    return responses.every((response) => response?.status === 200)
  }
  let isOver = false
  let isRestarting = false
  const load = (async () => {
    for (let number = 0; !isOver; number++) {
      // A starting process needs the CPU more than this client does.
      if (isRestarting && !fullFaults) await passed(500)
      if (!(await upload(String(number)))) continue
      names.push(String(number))
      if (!(await look(String(number)))) await passed(300)
    }
  })()
  const daemons = [server, ...(cluster.shards.get('1') ?? []).map((id) => cluster.store(id))]
  try {
    for (let kill = 0; kill < kills; kill++) {
      const before = served
      await until(() => served > before + sizes.length, 'sizes are made')
      await passed(random.between(0, 100))
      const daemon = daemons[kill % (daemons.length + 1)]
      isRestarting = true
      if (daemon !== undefined) await daemon.restart()
      else for (const pid of childrenOf(server.pid)) process.kill(pid, 'SIGKILL')
      isRestarting = false
    }
  } finally {
    isOver = true
    await load
  }
  for (const name of names) await pollUntil(() => look(name), `all sizes of ${name} are served`)
  console.log(`${names.length} photos, ${served} sizes served`)
  expect(wrong).toEqual([])
})

function childrenOf(pid: number): number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').split(' ').filter(Boolean).map(Number)
}
