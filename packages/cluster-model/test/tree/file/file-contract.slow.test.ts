import { describe } from 'vitest'
import { describeContract } from '../describe-contract.js'

describe('FileTree satisfies the contract', () => describeContract('file'))
