import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeRegistrations } from './register-daemon-contract.js'

describe('in a file tree', () => describeRegistrations(useTreeHome('file')))
