import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeBucketImports } from './import-buckets-contract.js'

describe('in a file tree', () => describeBucketImports(useTreeHome('file')))
