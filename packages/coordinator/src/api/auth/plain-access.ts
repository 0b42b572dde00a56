// Access control for the API of 2013. There a query is part of the photo's name, so signatures cover the whole decoded
// target. Credentials come only from headers: Authorization names the user, and `x-ell-expires` sets the expiry time.
import type { Shard, ShardAccess } from '@backpack/cluster-model'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { decodeTarget, uncached } from '@backpack/protocol'
import {
  checkAccess,
  type Credentials,
  isPersonal,
  mayAccess,
  mayWriteWith,
  type Right,
} from './check-access.js'
import { readCredentials } from './read-credentials.js'

/** Throws ACCESS_DENIED. Does no work if there is no ACL. */
export function checkPlainAccess(access: ShardAccess, request: IncomingMessage, right: Right): void {
  if (access !== 'open') checkAccess(access, { credentials: plainCredentials(request), right })
}

/** Like checkPlainAccess() for a read. Prevents caching of the response if it is not public. */
export function checkPlainRead(
  access: ShardAccess,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  if (access === 'open') return
  const credentials = plainCredentials(request)
  if (isPersonal(credentials)) response.setHeader('Cache-Control', uncached)
  checkAccess(access, { credentials, right: 'read' })
}

/** Like mayWriteWith(), but reads the credentials only when the first shard with an ACL is checked. */
export function mayWritePlainly(request: IncomingMessage): (shard: Shard) => boolean {
  let mayWrite: ((shard: Shard) => boolean) | undefined
  return (shard) => {
    if (shard.access === 'open') return true
    mayWrite ??= mayWriteWith(plainCredentials(request))
    return mayWrite(shard)
  }
}

/** Returns a check whether the sender has a right by an ACL. Reads the credentials once, for the first ACL. */
export function plainRights(request: IncomingMessage): (right: Right, access: ShardAccess) => boolean {
  let credentials: Credentials | undefined
  return (right, access) => {
    if (access === 'open') return true
    credentials ??= plainCredentials(request)
    return mayAccess(access, { credentials, right })
  }
}

export function plainCredentials(request: IncomingMessage): Credentials {
  return readCredentials(request, {
    path: `/${decodeTarget(request.url ?? '')}`,
    query: undefined,
    opaque: true,
  })
}
