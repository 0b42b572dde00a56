// GET /redirect/BUCKET/KEY responds 302 with a link to a node that has the blob. The link is valid for a limited time.
import {
  checkName,
  ClusterError,
  parseRanges,
  resolveRanges,
  derivedKey,
  pathOfName,
  type Secret,
  signedText,
  signText,
  urlOf,
} from '@backpack/protocol'
import type { FastifyPluginCallback, FastifyRequest } from 'fastify'
import { requireShard } from '../authorize.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { sliceOfQuery } from '../read/blob-read.js'
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeBlob } from '@backpack/store-client'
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

export const redirect: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/redirect',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { redirectPort, redirectToken, redirectSignatureTimeoutSeconds } = context.config()
      const { key } = shardAndKey(request.target)
      checkName(key)
      if (key.split('/').some((part) => part === '.' || part === '..')) {
        throw new ClusterError(
          'REQUEST_INVALID',
          'Clients resolve . and .. in a Location: use /get for this key',
        )
      }
      if (redirectPort === undefined || redirectToken === undefined) {
        throw new ClusterError('NOT_CONFIGURED', 'There is no redirect-port, or no redirect-token')
      }
      const requested = rangeCheckOf(request)
      const { node, blob } = await context.core.replicas.locate({ shard: requireShard(request), name: key })
      if (!requested(blob.sizeBytes))
        throw new ClusterError('REQUEST_INVALID', 'The range lies outside of the blob')
      const headers = redirectHeaders({
        node,
        redirectPort,
        name: key,
        blob,
        token: redirectToken,
        // Read from the reply, because the configuration may have changed meanwhile.
        replyHeaders: Object.entries(reply.raw.getHeaders()).map(([name, value]) => [name, String(value)]),
        nowSeconds: Math.floor(Date.now() / 1000),
        validSeconds: redirectSignatureTimeoutSeconds,
      })
      return reply.code(302).headers(headers).send()
    },
  })
  done()
}

/**
 * Returns a check whether a blob of a given size has the requested Range. The client sends its Range to the node again, but
 * not `offset` and `size`, so these are refused.
 */
function rangeCheckOf({ raw, target }: FastifyRequest): (sizeBytes: number) => boolean {
  const slice = sliceOfQuery(target.query)
  if (slice !== undefined) {
    if (slice.offset === 0 && slice.size === undefined) return () => true
    throw new ClusterError(
      'REQUEST_INVALID',
      'A redirect leads to the whole blob, or to the Range that the client sends on: use /get for offset and size',
    )
  }
  const requested = parseRanges(raw.headers.range)
  if (requested === 'malformed') throw new ClusterError('REQUEST_INVALID', 'The Range is none')
  if (requested === undefined) return () => true
  return (sizeBytes) => resolveRanges(requested, sizeBytes) !== 'unsatisfiable'
}

/**
 * The response of a redirect: a link to a blob on one of its nodes, signed for that node and a limited time. Backrunner's headers
 * carry the same information and are signed, too. The headers of the 302. The link allows GET and HEAD until it expires.
 */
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

/** The token itself is for a store whose UUID is not recorded yet. */
function keyOf({ node, token }: RedirectOrder): Secret {
  return node.storeUuid === undefined ? token : derivedKey(token, 'link', node.storeUuid)
}

function unixSecondsOf(lastModified: string | undefined): number {
  const timeMs = Date.parse(lastModified ?? '')
  return Number.isFinite(timeMs) ? Math.floor(timeMs / 1000) : 0
}
