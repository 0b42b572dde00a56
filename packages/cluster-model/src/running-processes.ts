// The protocol numbers of the processes that have registered in the tree.
import { ClusterError, describeOtherProtocol, protocolNumber, unreportedProtocol } from '@backpack/protocol'
import { pollUntil } from '@backpack/system'
import { hostname } from 'node:os'
import { sessionEndMs, type WaitOptions } from './edit-lock.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { readChildren, runningProcessCodec, withFallback } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

const pollMs = 250

/** The content of the ephemeral znode by which this process shows that it runs. */
export function describeOwnProcess(): Buffer {
  return runningProcessCodec.encode({ hostname: hostname(), pid: process.pid, protocol: protocolNumber })
}

/**
 * Throws PROTOCOL_MISMATCH while a process with another protocol number is registered. In ZooKeeper, a process that was killed stays
 * registered until its session ends, so this waits for `waitMs`. Also throws the errors of the tree.
 */
export async function refuseOtherProtocols(
  tree: ClusterTree,
  { waitMs = sessionEndMs, signal }: WaitOptions = {},
): Promise<void> {
  let other = await findOther(tree)
  const hasEnded = async (): Promise<boolean> => (other = await findOther(tree)) === undefined
  if (other !== undefined && tree.servers !== undefined)
    await pollUntil(hasEnded, { everyMs: pollMs, withinMs: waitMs, signal })
  if (other !== undefined) throw otherProtocolError(other.name, other.protocol)
}

export function otherProtocolError(name: string, protocol: number): ClusterError {
  return new ClusterError('PROTOCOL_MISMATCH', describeOtherProtocol(name, protocol), { protocol })
}

async function findOther(tree: ClusterTree): Promise<{ name: string; protocol: number } | undefined> {
  // A member that is still opening its disks is only among the running machines. With protocol 1, its znode there is empty.
  const machineCodec = withFallback(runningProcessCodec, () => ({
    hostname: '',
    pid: 0,
    protocol: unreportedProtocol,
  }))
  const processes = await Promise.all([
    readChildren(tree, treePaths.daemons, runningProcessCodec),
    readChildren(tree, treePaths.modelReaders, runningProcessCodec),
    readChildren(tree, treePaths.runningMachines, machineCodec),
  ])
  const other = processes.flat().find(({ protocol }) => protocol !== protocolNumber)
  const name = other?.pid === 0 ? 'A running machine' : `Process ${other?.pid} on ${other?.hostname}`
  return other && { name, protocol: other.protocol }
}
