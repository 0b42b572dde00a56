import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeConfirmations } from './confirm-edits-contract.js'

describe('in a file tree', () => describeConfirmations(useTreeBackend('file')))
