// @module-tag namespaces
// @module-tag zookeeper
// The ensemble of docs/machines/cluster.md with the largest configuration that Backpack writes. It needs 7 GB of memory.
import { expect, onTestFinished, test } from 'vitest'
import { clusterMachines, GuideCluster, startUnit } from '../../src/machines/guide-cluster.js'
import { type MachineName, Network } from '../../src/machines/network.js'

const patiently = { interval: 1_000, timeout: 60_000 }
const client =
  'java -cp /usr/share/java/zookeeper.jar:/usr/share/java/commons-cli.jar org.apache.zookeeper.ZooKeeperMain'
const writesPerRound = 90

test('ZooKeeper survives more writes of 1 MB than it keeps in memory, and an emptied server catches up', async () => {
  const network = await Network.create()
  onTestFinished(() => network.close())
  for (const name of clusterMachines) {
    const cluster = await GuideCluster.install(network, name)
    for (const heading of ['The firewall', 'ZooKeeper']) await cluster.follow(heading, name)
    await cluster.boot(name)
  }
  const [one, three] = [network.machine('one'), network.machine('three')]
  const untilServing = async (names: readonly MachineName[]) => {
    const query = "bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; cat <&3'"
    for (const name of names)
      await expect.poll(() => network.machine(name).run(query), patiently).toContain('Mode:')
  }
  const write = async (rounds: number) => {
    const commands = `data=$(printf %01000000d 0); for n in $(seq ${writesPerRound}); do echo set /large $data; done`
    for (let round = 0; round < rounds; round++) await one.run(`(${commands}) | ${client}`)
  }
  await untilServing(clusterMachines)
  await one.run(`${client} create /large`)
  await three.kill()
  await untilServing(['one', 'two'])
  await write(5)
  // At the speed of a real network, these writes take longer than initLimit. An empty server gets a snapshot instead.
  await network.machine('switch').run('tc qdisc add dev three root tbf rate 1gbit burst 1mb latency 50ms')
  await three.run('rm -r /var/lib/zookeeper/version-2')
  await startUnit(three, 'zookeeper')
  await untilServing(clusterMachines)
  await write(2)
  await untilServing(clusterMachines)
  expect(await three.run(`${client} stat /large`)).toContain(`dataVersion = ${7 * writesPerRound}`)
  expect(network.exited()).toEqual([])
})
