import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeRegistrations } from './register-daemon-contract.js'

describe('in a file tree', () => describeRegistrations(useTreeBackend('file')))
