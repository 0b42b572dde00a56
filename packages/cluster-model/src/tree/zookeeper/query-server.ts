// Queries one ZooKeeper server, outside of any session.
import type { HostAndPort } from '@backpack/protocol'
import { createConnection } from 'node:net'

const timeoutMs = 3_000
const responseBytesMax = 64 * 1024

export interface ZooKeeperState {
  /** Such as `3.9.6`. */
  readonly version: string | undefined
  readonly mode: string | undefined
  /** It runs, but has no leader, and so refuses clients. */
  readonly isOutsideQuorum?: true
  readonly latencyMsAverage: number | undefined
  readonly latencyMsMax: number | undefined
  readonly connections: number | undefined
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
    version: /^Zookeeper version: (\d+\.\d+\.\d+)/im.exec(response)?.[1],
    mode: /^Mode: (\w+)/m.exec(response)?.[1],
    ...(response.includes('not currently serving requests') && { isOutsideQuorum: true }),
    latencyMsAverage: average === undefined ? undefined : Number(average),
    latencyMsMax: max === undefined ? undefined : Number(max),
    connections: connections === undefined ? undefined : Number(connections),
  }
}
