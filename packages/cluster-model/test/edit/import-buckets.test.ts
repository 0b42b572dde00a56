import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeBucketImports } from './import-buckets-contract.js'

describe('in a file tree', () => describeBucketImports(useTreeBackend('file')))
