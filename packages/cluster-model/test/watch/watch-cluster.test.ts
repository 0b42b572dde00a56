import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeClusterWatches } from './watch-cluster-contract.js'

describe('in a file tree', () => describeClusterWatches(useTreeHome('file')))
