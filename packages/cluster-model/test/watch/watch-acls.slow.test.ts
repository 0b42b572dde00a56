import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeAclWatches } from './watch-acls-contract.js'

describe('in a file tree', () => describeAclWatches(useTreeHome('file')))
