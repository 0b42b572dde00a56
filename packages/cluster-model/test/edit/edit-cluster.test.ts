import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeEdits } from './edit-cluster-contract.js'

describe('in a file tree', () => describeEdits(useTreeHome('file')))
