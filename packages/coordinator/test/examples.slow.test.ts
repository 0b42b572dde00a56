import { testExamples } from '@backpack/test-cluster/test-examples'
import { fileURLToPath } from 'node:url'

testExamples(
  fileURLToPath(new URL('..', import.meta.url)),
  {
    'errors.mjs':
      /^no such shard: SHARD_UNKNOWN\nmore copies than stores: COPIES_MISSING\na bad name: NAME_INVALID\na blob that is not there: undefined\none store away: nothing\nboth stores away: NODES_AWAY\n$/,
    'put-and-get.mjs':
      /^stored in shard 1: 2 copies\na store has it with the same ETag: true\na store has it with the same ETag: true\ngot 4 bytes of image\/jpeg: meow\na newer version: true\nafter delete: undefined\n$/,
    'serve-over-http.mjs': /^PUT 200 shard 1 copies 2\nGET 206 bytes 0-1\/4 me\nuploads 1 of 4 bytes\n$/,
  },
  ['small-cluster.mjs'],
)
