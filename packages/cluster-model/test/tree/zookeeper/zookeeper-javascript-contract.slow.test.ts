// zookeeper-contract.slow.test.ts runs the same suite with the client that is chosen by default.
// @module-tag zookeeper
import { describe } from 'vitest'
import { describeContract } from '../describe-contract.js'
import { useClient } from './zookeeper-clients.js'

describe('ZooKeeperTree with the JavaScript client satisfies the contract', () => {
  useClient('javascript')
  describeContract('zookeeper')
})
