// Queries ZooKeeper and the Redis servers of the queue.
import {
  chooseZooKeeperClient,
  inspectRedis,
  queryZooKeeper,
  type QueueAddresses,
  type RedisInspection,
  type ZooKeeperState,
} from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { type HostAndPort, messageOf, showAddress } from '@backpack/protocol'
import { countOf, manualPage, type RedisAccess } from '@backpack/system'

const check = 'zookeeper'
/** A daemon's session expires after a few seconds without contact. */
const latencyMsMax = 100

type ClientNeeds = Parameters<typeof chooseZooKeeperClient>[0]
type QueriedServer = { readonly name: string } & (ZooKeeperState | { readonly problem: string })

export async function examineZooKeeper(
  servers: readonly HostAndPort[],
  client: ClientNeeds = {},
): Promise<Finding[]> {
  const query = async (server: HostAndPort): Promise<QueriedServer> => {
    const name = showAddress(server)
    const state = await queryZooKeeper(server).catch((error: unknown) => ({ problem: messageOf(error) }))
    return { name, ...state }
  }
  return [...judgeZooKeeper(await Promise.all(servers.map(query))), await describeClient(client)]
}

/** Either client is fine. Daemons of another installation name theirs in their logs. */
async function describeClient(needs: ClientNeeds): Promise<Finding> {
  const { name, reason } = await chooseZooKeeperClient(needs)
  const says = `This installation uses the ${name} client: ${reason}`
  return { check: 'zookeeper client', state: 'ok', says }
}

/** Pure. */
export function judgeZooKeeper(queried: readonly QueriedServer[]): Finding[] {
  const findings = [...queried.map(judgeServer), ...queried.flatMap(judgeVersion)]
  if (queried.length === 0 || queried.length > 2) return findings
  const many = queried.length === 1 ? 'is one server' : 'are two servers'
  const says = `There ${many}: if one fails, the cluster configuration cannot be changed`
  return [
    ...findings,
    { check, state: 'warn', says, remedy: 'Run three ZooKeeper servers on three machines' },
  ]
}

/** Both defects are in the way a server catches up with its leader, so a standalone server has neither. */
function judgeVersion(server: QueriedServer): Finding[] {
  if ('problem' in server || server.mode === 'standalone' || server.version === undefined) return []
  const { name, version } = server
  const isEarlier = version.localeCompare('3.8.4', 'en', { numeric: true }) < 0
  if (!isEarlier && !['3.9.0', '3.9.1', '3.9.3'].includes(version)) return []
  const defect = version === '3.9.3' ? 'ZOOKEEPER-4925' : 'ZOOKEEPER-4785'
  const says = `${name} runs ZooKeeper ${version}, which can lose committed changes (${defect}). An outdated copy may then count as current`
  const remedy = `Upgrade one server at a time, to 3.9.4 or later, or to a 3.8 release from 3.8.4. See ${manualPage('machines/cluster.md')}`
  return [{ check: 'zookeeper version', state: 'warn', says, remedy }]
}

function judgeServer(server: QueriedServer): Finding {
  const { name } = server
  if ('problem' in server) {
    const remedy = 'Start it. Without a majority of the servers, the cluster configuration cannot be changed'
    return { check, state: 'fail', says: `${name} does not respond: ${server.problem}`, remedy }
  }
  const { mode, latencyMsAverage = 0, latencyMsMax: worstMs = 0, connections = 0 } = server
  if (mode === undefined) {
    const says = `${name} responds, but does not report its state and version (see 4lw.commands.whitelist)`
    return { check, state: 'ok', says }
  }
  const speed = `responds in ${latencyMsAverage} ms on average, ${worstMs} ms at most`
  const says = `${name} is ${mode}: ${speed}; ${countOf(connections, 'connection')}`
  if (latencyMsAverage <= latencyMsMax) return { check, state: 'ok', says }
  const remedy = 'Give its log a disk of its own (dataLogDir): when it is slow, daemons lose their sessions'
  return { check, state: 'warn', says, remedy }
}

export async function examineQueue(
  { servers }: QueueAddresses,
  access: RedisAccess | undefined,
): Promise<Finding[]> {
  const query = async (server: QueueAddresses['servers'][number]) => {
    return { name: showAddress(server), ...(await inspectRedis(server, access)) }
  }
  return judgeQueue(await Promise.all(servers.map(query)))
}

/** Pure. */
export function judgeQueue(queried: readonly ({ readonly name: string } & RedisInspection)[]): Finding[] {
  const check = 'queue'
  const findings: Finding[] = queried.map((server) => {
    const { name } = server
    if ('problem' in server) {
      const remedy = server.isUnsuitable
        ? 'Name another server with backpack-cluster queue set'
        : 'Start it, or check that it is reachable from here. Without a queue server, uploads need all stores of a shard'
      return { check, state: 'fail', says: `Redis at ${name} ${server.problem}`, remedy }
    }
    if (server.settings.length === 0) {
      const says =
        server.unknown.length === 0
          ? `Redis at ${name} persists its tasks`
          : `Redis at ${name} responds. Whether it persists its tasks is unknown: it does not disclose ${server.unknown.join(', ')}`
      return { check, state: 'ok', says }
    }
    const remedy = `Set ${server.settings.join(', ')} with CONFIG SET and in redis.conf`
    return { check, state: 'warn', says: `Redis at ${name} may lose tasks`, remedy }
  })
  if (queried.length === 1) {
    const remedy = 'Run a second one on another machine, and name both: backpack-cluster queue set'
    findings.push({ check, state: 'warn', says: 'The queue has one server', remedy })
  }
  return findings
}
