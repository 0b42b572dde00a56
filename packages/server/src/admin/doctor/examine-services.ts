// Queries ZooKeeper and the Redis servers of the queue.
import {
  chooseZooKeeperClient,
  inspectRedis,
  type QueueAddresses,
  type RedisInspection,
} from '@backpack/cluster-model'
import { countOf, type Finding } from '@backpack/command-line'
import { type HostAndPort, messageOf, showAddress } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'
import { createConnection } from 'node:net'

const check = 'zookeeper'
/** A daemon's session expires after a few seconds without contact. */
const latencyMsMax = 100

const timeoutMs = 3_000
const responseBytesMax = 64 * 1024

type QueriedServer = { readonly name: string } & (ZooKeeperState | { readonly problem: string })

export interface ZooKeeperState {
  readonly mode: string | undefined
  readonly latencyMsAverage: number | undefined
  readonly latencyMsMax: number | undefined
  readonly connections: number | undefined
}

export async function examineZooKeeper(servers: readonly HostAndPort[]): Promise<Finding[]> {
  const query = async (server: HostAndPort): Promise<QueriedServer> => {
    const name = showAddress(server)
    const state = await queryZooKeeper(server).catch((error: unknown) => ({ problem: messageOf(error) }))
    return { name, ...state }
  }
  return [...judgeZooKeeper(await Promise.all(servers.map(query))), await describeClient()]
}

/** Either client is fine. Daemons of another installation name theirs in their logs. */
async function describeClient(): Promise<Finding> {
  const { name, reason } = await chooseZooKeeperClient()
  const says = `This installation uses the ${name} client: ${reason}`
  return { check: 'zookeeper client', state: 'ok', says }
}

/** Pure. */
export function judgeZooKeeper(queried: readonly QueriedServer[]): Finding[] {
  const findings = queried.map(judgeServer)
  if (queried.length === 0 || queried.length > 2) return findings
  const many = queried.length === 1 ? 'is one server' : 'are two servers'
  const says = `There ${many}: if one fails, the cluster configuration cannot be changed`
  return [
    ...findings,
    { check, state: 'warn', says, remedy: 'Run three ZooKeeper servers on three machines' },
  ]
}

function judgeServer(server: QueriedServer): Finding {
  const { name } = server
  if ('problem' in server) {
    const remedy = 'Start it. Without a majority of the servers, the cluster configuration cannot be changed'
    return { check, state: 'fail', says: `${name} does not respond: ${server.problem}`, remedy }
  }
  const { mode, latencyMsAverage = 0, latencyMsMax: worstMs = 0, connections = 0 } = server
  if (mode === undefined) {
    const says = `${name} responds, but does not report its state (see 4lw.commands.whitelist)`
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
        : 'Start it, or check that it is reachable from here. Without a queue server, uploads need all nodes of a shard'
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

/**
 * Queries a ZooKeeper server for its state with the command `srvr`, which every server supports unless it is disabled. Rejects if
 * the server cannot be reached. The state is empty if the server responds but does not report it.
 */
export async function queryZooKeeper({ host, port }: HostAndPort): Promise<ZooKeeperState> {
  return stateIn(await responseOf({ host, port }))
}

function responseOf({ host, port }: HostAndPort): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = ''
    const socket = createConnection({ host, port }, () => socket.end('srvr'))
    socket.setEncoding('latin1').setTimeout(timeoutMs, () => socket.destroy(new Error('it does not respond')))
    socket.on('data', (chunk: string) => {
      text += chunk
      if (text.length > responseBytesMax) socket.destroy(new Error('this is not a ZooKeeper server'))
    })
    socket.on('error', reject)
    socket.on('close', () => resolve(text))
  })
}

/** Pure. */
export function stateIn(response: string): ZooKeeperState {
  const [, average, max] = /^Latency min\/avg\/max: [\d.]+\/([\d.]+)\/([\d.]+)/m.exec(response) ?? []
  const connections = /^Connections: (\d+)/m.exec(response)?.[1]
  return {
    mode: /^Mode: (\w+)/m.exec(response)?.[1],
    latencyMsAverage: average === undefined ? undefined : Number(average),
    latencyMsMax: max === undefined ? undefined : Number(max),
    connections: connections === undefined ? undefined : Number(connections),
  }
}
