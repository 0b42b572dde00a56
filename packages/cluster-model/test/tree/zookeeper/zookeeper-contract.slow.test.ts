// @module-tag zookeeper
import { describe } from 'vitest'
import { describeContract } from '../describe-contract.js'

describe('ZooKeeperTree satisfies the contract', () => describeContract('zookeeper'))
