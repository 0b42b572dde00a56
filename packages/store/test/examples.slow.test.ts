import { testExamples } from '@backpack/test-cluster/test-examples'
import { fileURLToPath } from 'node:url'

testExamples(fileURLToPath(new URL('..', import.meta.url)), {
  'conditional-writes.mjs':
    /^created twice, refused with PRECONDITION_FAILED\nchanged after somebody else, refused with PRECONDITION_FAILED\nthe copy has the same ETag: true\ncopied again, created: false\nan older copy, refused with VERSION_CONFLICT\n$/,
  'embed-the-daemon.mjs': /^PUT 201\nGET 206 bytes 0-1\/4 me\ndirectly: 4 bytes\nbackpack_names 1\n$/,
  'put-and-get.mjs':
    /^stored cats\/tom\.jpg: 17 bytes, ETag "[0-9a-f]{16}-[0-9a-f]{8}"\ngot 17 bytes of image\/jpeg: not really a JPEG\na blob that is not there: undefined\nafter delete: undefined\n$/,
  'scan-everything.mjs':
    /^seen 4 names, saved the cursor [\d:]+\nphoto-6\.jpg: 6000 bytes\nphoto-7\.jpg: 7000 bytes\nphoto-8\.jpg: 8000 bytes\nphoto-9\.jpg: 9000 bytes\nphoto-10\.jpg: 10000 bytes\nthe rest has 40000 bytes\n$/,
  'streams-and-ranges.mjs':
    /^stored 10485760 bytes\nbytes 65536 to 65542: part 1;\nthe stream has the same hash: true\n$/,
})
