import { storeStats } from '@backpack/test-cluster/store-stats'
import { expect, test } from 'vitest'
import { figuresOf } from '../../../src/core/nodes/node-figures.js'

const disk = { machine: 'one', pool: '0:40', devices: ['sda'] }

test.each([
  ['its identity', { device: 46, disk }, disk],
  ['an invalid identity', { device: 2049, disk: { ...disk, devices: [] } }, undefined],
  ['nothing', {}, undefined],
])('the disk of a store that reports %s', (_what, stats, expected) => {
  expect(figuresOf(storeStats(stats), Date.now())?.disk).toEqual(expected)
})
