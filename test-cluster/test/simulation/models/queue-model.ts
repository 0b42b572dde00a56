// The replication queue as a server on the simulated network. The real local queue keeps the tasks.
import { LocalQueue, type ReplicationQueue } from '../../../../packages/cluster-model/src/index.js'
import { ClusterError } from '../../../../packages/protocol/src/index.js'
import { ConnectionEnd, network } from '../runtime/network.js'
import { scheduler } from '../runtime/scheduler.js'

/** The methods that a queue on Redis has too. */
const methods = [
  ...['push', 'claim', 'renew', 'complete', 'fail', 'pauseTarget', 'markTarget', 'park', 'parked', 'retry'],
  ...['requireRepair', 'beginRepair', 'endRepair', 'figures'],
]
const timeoutMs = 2_000

type Calls = Record<string, (...args: unknown[]) => Promise<unknown>>

/** Call it in the process `queue`. */
export async function serveQueue(): Promise<void> {
  const queue = await LocalQueue.open({ directory: 'queue' })
  network.listen((end) => {
    end.onMessage = (message) => {
      const [method = '', ...args] = message as [string, ...unknown[]]
      if (method === 'onTask') return void (end.onClose = queue.onTask(() => end.send(undefined)))
      if (method === 'push') scheduler.note(`gets ${JSON.stringify(args[0])} from ${end.peerName}`)
      void (queue as unknown as Calls)[method]?.(...args).then((result) => end.send(result))
    }
  })
}

/** For a daemon. */
export function connectToQueue(): ReplicationQueue {
  const calls: Calls = Object.fromEntries(methods.map((method) => [method, (...args) => call(method, args)]))
  return { ...calls, onTask } as unknown as ReplicationQueue
}

function call(method: string, args: readonly unknown[]): Promise<unknown> {
  const end = new ConnectionEnd('queue')
  let timer: NodeJS.Timeout
  return new Promise((resolve, reject) => {
    const fail = () => reject(new ClusterError('QUEUE_AWAY', 'The queue does not respond'))
    // If this process was paused, the response is read first.
    timer = setTimeout(() => setImmediate(fail), timeoutMs)
    end.onMessage = resolve
    end.onClose = fail
    end.send([method, ...args])
  }).finally(() => {
    clearTimeout(timer)
    end.close()
  })
}

/** A daemon that loses this connection still polls. */
function onTask(listener: () => void): () => void {
  const end = new ConnectionEnd('queue')
  end.onMessage = listener
  end.send(['onTask'])
  return () => end.close()
}
