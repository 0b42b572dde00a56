import { describe } from 'vitest'
import { useTreeHome } from '../tree-homes.js'
import { describeEdits } from './edit-cluster-contract.js'

describe('in a file tree', () => describeEdits(useTreeHome('file')))
