import { describe } from 'vitest'
import { useTreeHome } from '../tree-homes.js'
import { describeAclWatches } from './watch-acls-contract.js'

describe('in a file tree', () => describeAclWatches(useTreeHome('file')))
