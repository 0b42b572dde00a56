// The model test for a cluster: uploads, outages and commands in generated orders. A command may refuse, but must lose nothing.
// @module-tag redis
// @module-tag zookeeper
import { runHosted } from '@backpack/test-cluster/command-host'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { clusterOn, type TestMachine } from '../../member/machines.js'
import { key, started } from '../../start/started.js'

const servers = sharedServers({ redis: 2 })
const first = Number(process.env['BACKPACK_TEST_SEED'] ?? 1)
const seeds = Array.from({ length: faultCount('sequences', { short: 3, full: 40 }) }, (_, at) => first + at)

test.each(seeds)(
  'the machines of seed %i all end with every photo, and so do their backups',
  async (seed) => {
    const random = new SeededRandom(Math.imul(seed, 0x9e3779b1))
    const cluster = clusterOn(servers)
    const machines = new Map<TestMachine, string>()
    /** What each name may have. A write that was refused may still take effect. */
    const reference = new Map<string, Set<string | undefined>>()
    const running = () => [...machines.keys()].filter(({ server }) => server !== undefined)
    const start = (machine: TestMachine) => machine.start({ disks: [] })
    let count = 0

    async function write(body: string | undefined): Promise<void> {
      const name = `photo-${random.between(0, 5)}`
      const { ok } = await random
        .pick(running())
        .client.request(body ? 'PUT' : 'DELETE', `/photos/${name}`, body)
      reference.set(name, new Set([...(ok ? [] : (reference.get(name) ?? [undefined])), body]))
    }

    async function addMachine(): Promise<void> {
      const machine = await cluster.machine()
      const shards = machines.size === 0 ? [] : [...(await cluster.snapshot()).shards.values()].slice(1)
      const { coordinator } = await machine.start({
        growth: shards.map(({ id }) => [machine.newDisk(`shard-${id}`)]),
      })
      machines.set(machine, coordinator.tree.machine!.id)
    }

    async function diskOf(machine: TestMachine): Promise<string> {
      const nodes = [...(await cluster.snapshot()).servers.values()]
      return random.pick(nodes.filter((node) => node.machine?.id === machines.get(machine))).machine!
        .directory
    }

    const commands: Record<string, (machine: TestMachine) => Promise<unknown>> = {
      stop: async (machine) => running().length > 1 && machine.stop(),
      start: () => start(random.pick([...machines.keys()])),
      join: async () => machines.size < 3 && addMachine(),
      grow: (machine) => machine.run('grow', machine.newDisk(`grown-${count++}`)),
      replace: async (machine) =>
        machine.run('disk', 'replace', await diskOf(machine), machine.newDisk(`new-${count++}`)),
      async remove(machine) {
        const [other, id] = random.pick([...machines])
        // With --force, the owner gives up what only a stopped machine has.
        const force = running().length === machines.size ? ['--force'] : []
        if ((await machine.run('machine', 'remove', id, ...force)).code !== 0) return
        machines.delete(other)
        await other.stop()
      },
    }
    await addMachine()
    await addMachine()
    for (let step = 0; step < 8; step++) {
      for (const body of [`version ${count++}`, random.chance(0.5) ? undefined : `version ${count++}`])
        await write(body)
      const [name, command] = random.pick(Object.entries(commands))
      console.log(`Step ${step}: ${name}`)
      await command(random.pick(running()))
    }

    for (const machine of machines.keys()) if (machine.server === undefined) await start(machine)
    for (const { root, directory } of machines.keys()) {
      const [target, restored] = [join(root, 'backup'), join(root, 'restored')]
      await expect
        .poll(() => runHosted('backpack', ['backup', directory, target, '--wait', '0']))
        .toMatchObject({ code: 0 })
      expect(await runHosted('backpack', ['restore', target, restored])).toMatchObject({ code: 0 })
      const server = await started({
        directory: restored,
        accessKey: key.accessKeyId,
        secretKey: key.secretAccessKey,
      })
      for (const [name, allowed] of reference) {
        const response = await server.request('GET', `/photos/${name}`)
        expect([...allowed], name).toContain(response.status === 404 ? undefined : await response.text())
      }
      await server.close()
    }
  },
)
