import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeClusterWatches } from './watch-cluster-contract.js'

describe('in a file tree', () => describeClusterWatches(useTreeBackend('file')))
