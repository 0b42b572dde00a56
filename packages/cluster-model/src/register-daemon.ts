// Makes a running daemon visible to admins: an ephemeral child of /daemons.
import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { codeOf, protocolNumber } from '@backpack/protocol'
import type { DaemonRegistration } from './schema/znode-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { keepNode } from './tree/keep-node.js'
import { daemonCodec } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

export interface RegisterOptions {
  readonly kind: DaemonRegistration['kind']
  /** Where the daemon listens. If it listens on all addresses, the entry has the name of this machine. */
  readonly url?: string | undefined
  readonly packageVersion: string
}

export interface Registration {
  /** Removes the entry. While the tree is unreachable, the entry ends with the session instead. Idempotent. */
  close(): Promise<void>
}

/**
 * Resolves when the daemon is registered or the tree is unreachable: nobody has to wait for this entry. It is created when the tree
 * is reachable again, and again whenever it is lost, for example with an expired session. Throws TREE_CLOSED.
 */
export async function registerDaemon(
  tree: ClusterTree,
  { kind, url, packageVersion }: RegisterOptions,
): Promise<Registration> {
  const host = hostname()
  const name = [kind, host, process.pid, randomBytes(3).toString('hex')].join('-')
  const path = `${treePaths.daemons}/${name.replace(/[^A-Za-z0-9._-]/g, '-')}`
  const data = daemonCodec.encode({
    kind,
    hostname: host,
    pid: process.pid,
    startedAtMs: Math.round(Date.now() - process.uptime() * 1_000),
    url: url === undefined ? undefined : reachableUrl(url, host),
    packageVersion,
    protocol: protocolNumber,
    machine: tree.machine?.id,
  })
  try {
    await tree.get(path)
  } catch (error) {
    if (codeOf(error) !== 'TREE_AWAY') throw error
  }
  const entry = keepNode(tree, path, data)
  await entry.tried()
  return { close: () => entry.release() }
}

/** Others cannot reach 0.0.0.0, so they get this machine's name. */
function reachableUrl(url: string, host: string): string {
  return url.replace(/^http:\/\/(0\.0\.0\.0|\[::\])(?=:)/, () => `http://${host}`).replace(/\/$/, '')
}
