import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeAclWatches } from './watch-acls-contract.js'

describe('in a file tree', () => describeAclWatches(useTreeBackend('file')))
