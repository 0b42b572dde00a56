import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeConfirmations } from './confirm-edits-contract.js'

describe('in a file tree', () => describeConfirmations(useTreeHome('file')))
