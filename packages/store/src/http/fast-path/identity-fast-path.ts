// Daemons begin every connection with the request for this store's identity. It must not cost the connection its fast path.
import { type FastPathConnection, headWithoutBody } from '@backpack/http-server'
import { challengePattern, daemonSignatureHeader, identityTarget, uncached } from '@backpack/protocol'
import type { NamesFastPathContext } from './names-fast-path.js'
import { storeHeaders } from './store-request.js'

const path = `${identityTarget}?challenge=`
const requestStart = Buffer.from(`GET ${path}`)
const type = `application/json; charset=utf-8\r\nCache-Control: ${uncached}`

/** Returns false if the bytes are another request, or if node:http must refuse it. */
export function serveIdentity(
  { access, response, connections }: Pick<NamesFastPathContext, 'access' | 'response' | 'connections'>,
  connection: FastPathConnection,
  bytes: Buffer,
): boolean {
  for (let at = 0; at < requestStart.length; at++) if (bytes[at] !== requestStart[at]) return false
  const head = headWithoutBody(storeHeaders)
  const own = head.readRequestLine(bytes) ? head.readHeaders(bytes)?.own : undefined
  if (own === undefined) return false
  const target = head.targetText(bytes)
  const challenge = target.slice(path.length)
  if (!challengePattern.test(challenge)) return false
  try {
    access.permit({
      method: 'GET',
      target,
      headers: { [daemonSignatureHeader]: own.signature },
      rawHeaders: [],
    })
  } catch {
    return false
  }
  const body = JSON.stringify(access.identity(challenge))
  connections.write(connection, response.batchHead(body.length, type).toString('latin1') + body)
  return true
}
