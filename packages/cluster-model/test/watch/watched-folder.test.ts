import { describe } from 'vitest'
import { useTreeHome } from '../tree-backends.js'
import { describeWatchedFolders } from './watched-folder-contract.js'

describe('in a file tree', () => describeWatchedFolders(useTreeHome('file')))
