import { describe } from 'vitest'
import { useTreeHome } from '../tree-homes.js'
import { describeClusterWatches } from './watch-cluster-contract.js'

describe('in a file tree', () => describeClusterWatches(useTreeHome('file')))
