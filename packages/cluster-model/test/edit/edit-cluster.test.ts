import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeEdits } from './edit-cluster-contract.js'

describe('in a file tree', () => describeEdits(useTreeBackend('file')))
