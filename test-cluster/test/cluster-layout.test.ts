import { describe, expect, it } from 'vitest'
import { layOut } from '../src/cluster/cluster-layout.js'
import { resolveOptions } from '../src/cluster/cluster-options.js'

describe('the layout of a cluster', () => {
  it('has six stores on two servers by default, with two copies in each shard', () => {
    expect(layOut(resolveOptions({}))).toEqual({
      storesOfServers: [
        [1, 2, 3],
        [4, 5, 6],
      ],
      shards: { 1: [1, 4], 2: [2, 5], 3: [3, 6] },
    })
  })

  it('has three copies in each shard and three of each daemon on three servers', () => {
    const options = resolveOptions({ servers: 3 })
    expect(options).toMatchObject({ zookeepers: 3, redises: 3, coordinators: 3, replicators: 3 })
    expect(layOut(options).shards).toEqual({ 1: [1, 4, 7], 2: [2, 5, 8], 3: [3, 6, 9] })
  })

  it('has only the stores that its shards need', () => {
    expect(layOut(resolveOptions({ shardCount: 1 }))).toEqual({
      storesOfServers: [[1], [2]],
      shards: { 1: [1, 2] },
    })
  })
})
