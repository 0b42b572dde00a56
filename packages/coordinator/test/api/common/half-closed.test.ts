// A client may half-close right after its request. It still gets its response, from the coordinator and from its gateway.
import { expect, test } from 'vitest'
import { aclLine, smallGateway } from '../gateway/small-gateway.js'
import {
  chunked,
  chunks,
  continues,
  expectGatewayResponses,
  overTcp,
  put,
  request,
} from './half-closed-requests.js'

test('a coordinator responds', async () => {
  const { port } = await smallGateway({
    acls: { 1: [aclLine('mary', 'write')] },
    nodesPerShard: [1, 1],
    limits: { blobBytesMax: 10 },
  })
  const responses: Record<string, number[]> = {}
  const wanted: Record<string, [string, ...number[]]> = {
    'a PUT': [put('/a'), 200],
    'a PUT that waits': [put('/a', continues), 100, 200],
    'a PUT in chunks': [request('PUT', '/a', chunked) + chunks, 200],
    'a wrong name': [put('/%00'), 400],
    'a closed shard': [put('/a', 'X-Backpack-Shard: 1'), 403],
    'a PUT that is too large': [`${request('PUT', '/a', 'Content-Length: 11')}hello world`, 413],
    'a PUT that is far too large': [`${request('PUT', '/a', 'Content-Length: 2000000')}data`, 413],
    'a PUT that breaks off': [`${request('PUT', '/a', 'Content-Length: 9')}data`, 400],
    'a GET': [request('GET', '/2:a'), 200],
    'a GET of nothing': [request('GET', '/2:none'), 404],
    'a DELETE': [request('DELETE', '/2:a'), 204],
    'a refused DELETE': [request('DELETE', '/1:a'), 403],
  }
  for (const [title, [bytes]] of Object.entries(wanted)) responses[title] = await overTcp(port, bytes)
  expect(responses).toEqual(
    Object.fromEntries(Object.entries(wanted).map(([title, [, ...statuses]]) => [title, statuses])),
  )
})

test('a gateway responds over HTTP', () => expectGatewayResponses(overTcp))
