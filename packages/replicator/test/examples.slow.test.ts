import { testExamples } from '@backpack/test-cluster/test-examples'
import { fileURLToPath } from 'node:url'

testExamples(fileURLToPath(new URL('..', import.meta.url)), {
  'embed-the-replicator.mjs': /^the copy has the same ETag: true\ncopied: 1\n$/,
  'parked-tasks.mjs':
    /^\/lost\.jpg to store 4: No store has the blob: 1 answers 404\nretried: 1\n\{ due: 1, parked: 0 \}\n$/,
})
