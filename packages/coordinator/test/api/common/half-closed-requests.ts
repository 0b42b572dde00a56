// Requests after which the client half-closes the connection.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { expect } from 'vitest'
import { aclLine, smallGateway } from '../gateway/small-gateway.js'

export function request(method: string, target: string, ...headers: string[]): string {
  return [`${method} ${target} HTTP/1.1`, 'Host: x', ...headers, '', ''].join('\r\n')
}

export function put(target: string, ...headers: string[]): string {
  return `${request('PUT', target, 'Content-Length: 4', ...headers)}data`
}

export const chunks = '4\r\ndata\r\n0\r\n\r\n'
export const chunked = 'Transfer-Encoding: chunked'
export const continues = 'Expect: 100-continue'

/** The statuses of all responses until the connection ends. */
export async function statusesOf(connection: RawConnection): Promise<number[]> {
  const statuses: number[] = []
  while (true) {
    const response = await connection.read()
    if (response === undefined) return statuses
    statuses.push(response.status)
  }
}

export async function overTcp(port: number, bytes: string): Promise<number[]> {
  const connection = await RawConnection.open(port)
  connection.socket.end(bytes)
  return statusesOf(connection)
}

/** `proxy` is the configuration of the gateway, and `ask` sends one request to it. */
export async function expectGatewayResponses(
  send: typeof overTcp,
  proxy: Record<string, unknown> = {},
): Promise<void> {
  const { gatewayPort } = await smallGateway({
    acls: { 1: [aclLine('mary', 'write')] },
    nodesPerShard: [1, 1],
    limits: { blobBytesMax: 10 },
    proxy,
  })
  const responses: Record<string, number[]> = {}
  const wanted: Record<string, [string, ...number[]]> = {
    'a PUT': [put('/upload/2/a'), 200],
    'a PUT that waits': [put('/upload/2/a', continues), 100, 200],
    'a PUT in chunks': [request('PUT', '/upload/2/a', chunked) + chunks, 400],
    'an unknown bucket': [put('/upload/9/a'), 403],
    'a closed shard': [put('/upload/1/a'), 403],
    'a PUT that is too large': [`${request('PUT', '/upload/2/a', 'Content-Length: 11')}hello world`, 413],
    'a PUT that is far too large': [`${request('PUT', '/upload/2/a', 'Content-Length: 2000000')}data`, 413],
    'a PUT that breaks off': [`${request('PUT', '/upload/2/a', 'Content-Length: 9')}data`, 400],
    'a GET': [request('GET', '/get/2/a'), 200],
    'a refused GET': [request('GET', '/get/1/a'), 403],
    'a deletion': [request('POST', '/delete/2/a'), 200],
  }
  for (const [title, [bytes]] of Object.entries(wanted)) responses[title] = await send(gatewayPort, bytes)
  expect(responses).toEqual(
    Object.fromEntries(Object.entries(wanted).map(([title, [, ...statuses]]) => [title, statuses])),
  )
}
