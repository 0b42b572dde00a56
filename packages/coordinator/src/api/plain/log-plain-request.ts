// Describes the requests of the plain API for the request log.
import { nameOfPath, shardHeader } from '@backpack/protocol'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type Core, type LoggedRequest, parseBucketAddress, type RequestLog } from '../../core/index.js'
import { signaturesOf } from '../auth/admin-key.js'
import { senderAmong } from '../auth/client-actor.js'
import { pathOf } from '../common/target.js'
import { undeleteTarget } from './serve-undelete.js'

const operations: Readonly<Record<string, string>> = {
  GET: 'GetObject',
  HEAD: 'HeadObject',
  PUT: 'PutObject',
  DELETE: 'DeleteObject',
}

/** Writes the line when the response has ended, or the client has left. */
export function logPlainRequest(core: Core, log: RequestLog, response: ServerResponse): void {
  const { method = '', url = '', headers, socket }: IncomingMessage = response.req
  const request = {
    api: 'plain',
    ...senderAmong(core.snapshot(), signaturesOf(response.req)),
    ...describeTarget(method, url, headers[shardHeader.toLowerCase()] as string | undefined),
    address: core.proxies.clientOf(socket.remoteAddress, headers['x-forwarded-for']),
  } as const
  response.once('close', () =>
    log.write({ ...request, status: response.headersSent ? response.statusCode : null }),
  )
}

/** For the fast path, which takes no signed request. `bytes` begins with the head. Returns the function that writes the line. */
export function logFastRequest(
  { proxies }: Core,
  log: RequestLog,
  { bytes, peer, shardId }: { bytes: Buffer; peer: string | undefined; shardId?: string | undefined },
): (status: number | null) => void {
  const head = bytes.toString('latin1', 0, bytes.indexOf('\r\n\r\n'))
  const [method = '', target = ''] = head.split(' ', 2)
  const forwardedFor = [...head.matchAll(/\r\nx-forwarded-for:([^\r]*)/gi)].map(([, value = '']) => value)
  const address = proxies.clientOf(peer, forwardedFor.length === 0 ? undefined : forwardedFor)
  return (status) =>
    log.write({ api: 'plain', key: null, ...describeTarget(method, target, shardId), address, status })
}

/** The address of an upload has no shard, but its headers may name one. */
function describeTarget(
  method: string,
  target: string,
  uploadShard: string | undefined,
): Pick<LoggedRequest, 'operation' | 'bucket' | 'shard' | 'name' | 'path'> {
  const isUndelete = target.startsWith(undeleteTarget)
  const undeleting = method === 'GET' ? 'ListDeletedVersions' : 'UndeleteObject'
  const operation = isUndelete ? undeleting : (operations[method] ?? method)
  const path = isUndelete ? target.slice(undeleteTarget.length - 1) : target
  const address = path.startsWith('/') ? nameOfPath(path) : undefined
  if (address === undefined) return { operation, path: pathOf(target) }
  if (operation === 'PutObject') return { operation, shard: uploadShard, name: address }
  const inBucket = isUndelete ? parseBucketAddress(address) : undefined
  if (inBucket !== undefined) return { operation, bucket: inBucket.bucketName, name: inBucket.name }
  const colon = address.indexOf(':')
  if (colon < 1 || address.lastIndexOf('?', colon) >= 0) return { operation, path: pathOf(target) }
  return { operation, shard: address.slice(0, colon), name: address.slice(colon + 1) }
}
