import { describe } from 'vitest'
import { useTreeBackend } from '../tree-backends.js'
import { describeWatchedFolders } from './watched-folder-contract.js'

describe('in a file tree', () => describeWatchedFolders(useTreeBackend('file')))
