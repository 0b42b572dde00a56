import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { LocalQueue } from '../../../src/queue/local/local-queue.js'
import { testQueueContract } from '../queue-contract.js'

testQueueContract('local queue', {
  async open(limits) {
    const queue = await LocalQueue.open({ directory: temporaryDirectory(), limits })
    return [queue, queue]
  },
})
