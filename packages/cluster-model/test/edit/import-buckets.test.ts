import { describe } from 'vitest'
import { useTreeHome } from '../tree-homes.js'
import { describeBucketImports } from './import-buckets-contract.js'

describe('in a file tree', () => describeBucketImports(useTreeHome('file')))
