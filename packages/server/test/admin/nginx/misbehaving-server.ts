// Stands in for a faulty node. Stopped when the test ends.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { createServer as createTcpServer } from 'node:net'
import type { Address } from '../../../src/admin/nginx/nginx-options.js'

const host = '127.0.0.1'

export interface MisbehavingServer extends Address {
  /** Targets, or first lines, of the requests it was sent. */
  readonly asked: readonly string[]
}

export interface RespondingServer extends MisbehavingServer {
  /** Headers of these requests. */
  readonly headers: readonly IncomingHttpHeaders[]
}

/** Responds to every request with this status. */
export async function startResponding(
  status: number,
  sent: Record<string, string> = {},
): Promise<RespondingServer> {
  const asked: string[] = []
  const headers: IncomingHttpHeaders[] = []
  const server = createServer((request, response) => {
    asked.push(request.url ?? '')
    headers.push(request.headers)
    response.writeHead(status, sent).end(`${status}\n`)
  })
  return { host, port: await listenOnFreePort(server), asked, headers }
}

/** Accepts connections and data, and never responds. */
export async function startSilent(): Promise<MisbehavingServer> {
  const asked: string[] = []
  const server = createTcpServer((socket) => {
    socket.on('error', () => socket.destroy())
    socket.on('data', (data: Buffer) => asked.push(data.toString('latin1').split('\r\n')[0] ?? ''))
  })
  return { host, port: await listenOnFreePort(server), asked }
}
