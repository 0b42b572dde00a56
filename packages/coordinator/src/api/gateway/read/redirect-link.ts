// The response of a redirect: a link to a blob on one of its nodes, signed for that node and a limited time. Backrunner's headers carry
// the same information and are signed, too. Pure functions.
import { type ServerNode } from '@backpack/cluster-model'
import type { NodeBlob } from '@backpack/store-client'
import { derivedKey, pathOfName, type Secret, signedText, signText, urlOf } from '@backpack/protocol'
import type { GatewayConfig } from '../config/gateway-config.js'

export interface RedirectOrder {
  readonly node: Pick<ServerNode, 'host' | 'port' | 'tls' | 'storeUuid'>
  /** 'node' is the node's own port. */
  readonly redirectPort: number | 'node'
  readonly name: string
  readonly blob: Pick<NodeBlob, 'sizeBytes' | 'lastModified'>
  readonly token: Secret
  /** Every reply has these. A client that forwards the X-Ell- headers forwards these, too. */
  readonly replyHeaders: GatewayConfig['headers']
  /** Unix time. */
  readonly nowSeconds: number
  readonly validSeconds: number
}

/** The headers of the 302. The link allows GET and HEAD until it expires. */
export function redirectHeaders(order: RedirectOrder): Record<string, string> {
  const { name, blob, replyHeaders, nowSeconds, validSeconds } = order
  const path = `/${name}`
  const ofBlob = {
    'X-Ell-Mtime': String(unixSecondsOf(blob.lastModified)),
    'X-Ell-Signtime': String(nowSeconds),
    'X-Ell-Signature-Timeout': String(validSeconds),
    'X-Ell-File-Offset': '0',
    'X-Ell-Total-Size': String(blob.sizeBytes),
    // Escaped, because headers cannot contain all characters.
    'X-Ell-File': pathOfName(name),
  }
  // If a configured header has the name of one of ours, ours is signed and sent.
  const headers = [...Object.entries(ofBlob), ...replyHeaders]
  return {
    Location: linkOf(order),
    ...ofBlob,
    Authorization: signText(keyOf(order), signedText({ method: 'GET', path, headers })),
    'Cache-Control': 'no-store',
  }
}

function linkOf(order: RedirectOrder): string {
  const { node, redirectPort, name, nowSeconds, validSeconds } = order
  const expires = String(nowSeconds + validSeconds)
  const text = signedText({ method: 'GET', path: `/${name}`, query: [['expires', expires]] })
  const { host, port, tls } = node
  const address = redirectPort === 'node' ? { host, port, tls } : { host, port: redirectPort }
  return `${urlOf(address)}${pathOfName(name)}?expires=${expires}&signature=${signText(keyOf(order), text)}`
}

/** The token itself is for a store that has no UUID, such as one of an earlier release. */
function keyOf({ node, token }: RedirectOrder): Secret {
  return node.storeUuid === undefined ? token : derivedKey(token, 'link', node.storeUuid)
}

function unixSecondsOf(lastModified: string | undefined): number {
  const timeMs = Date.parse(lastModified ?? '')
  return Number.isFinite(timeMs) ? Math.floor(timeMs / 1000) : 0
}
