import { describe } from 'vitest'
import { describeContract } from './describe-contract.js'

describe('FileTree keeps the contract', () => describeContract('file'))
