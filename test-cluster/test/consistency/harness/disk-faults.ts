// The faults of disks. A node with a slow disk is reachable, and no read may overlook it.
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { passed } from '../../helpers/at-once.js'
import type { FaultyCluster } from './faulty-cluster.js'

type Work = () => Promise<unknown>

interface SickDisk {
  readonly node: number
  readonly state: 'slow' | 'hangs'
}

/** Long enough for a store to notice that its disk hangs, and for reads to go around it. */
const noticedMs = 2_400

export class DiskFaults {
  readonly #faulty: FaultyCluster
  readonly #logged: (label: string, work: Work) => Promise<void>

  constructor(faulty: FaultyCluster, logged: (label: string, work: Work) => Promise<void>) {
    this.#faulty = faulty
    this.#logged = logged
  }

  /** None of the nodes has a page cache meanwhile. */
  harm(nodes: readonly number[], sick: SickDisk | undefined, meanwhile: Work): Promise<void> {
    const label = `stores ${nodes.join(', ')} have no cache${sick ? `, and disk ${sick.node}: ${sick.state}` : ''}`
    return this.#logged(label, async () => {
      for (const node of nodes) this.#faulty.setDisk(node, node === sick?.node ? sick.state : 'uncached')
      try {
        await meanwhile()
      } finally {
        for (const node of nodes) this.#faulty.setDisk(node, undefined)
      }
    })
  }

  planSlow(nodes: readonly number[], node: number, random: SeededRandom): Work {
    const sick = { node, state: random.pick(['slow', 'hangs'] as const) }
    return () => this.harm(nodes, sick, () => passed(noticedMs))
  }

  /** One disk of each shard hangs. `read` begins meanwhile, and is awaited after the disks have recovered. */
  async hangAllBut(
    shards: readonly (readonly number[])[],
    healthy: readonly number[],
    read: Work,
  ): Promise<void> {
    const hangs = shards.map((nodes) => {
      const node = nodes.find((each) => !healthy.includes(each)) as number
      return this.harm(nodes, { node, state: 'hangs' }, () => passed(noticedMs))
    })
    await Promise.all([...hangs, passed(noticedMs / 4).then(read)])
  }
}
