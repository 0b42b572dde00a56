// `npm run cluster`: installs the servers that a cluster of real processes needs, and runs one until Ctrl-C.

import { sayError } from './console.mjs'
import { ensurePrograms } from './programs.mjs'

await ensurePrograms(['redis', 'zookeeper']).catch((error) => {
  sayError(error)
  process.exit(1)
})
await import('../../test-cluster/bin/test-cluster.cjs')
