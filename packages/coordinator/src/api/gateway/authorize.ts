// Parses each request and checks its access rights before a handler sees it. Every route must declare its access.
import { type Shard } from '@backpack/cluster-model'
import { ClusterError, refuseConditions, uncached } from '@backpack/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { checkAccess, type Credentials, isPersonal } from '../auth/check-access.js'
import { firstOf, readCredentials } from '../auth/read-credentials.js'
import { isImageParameter } from '../common/image-parameters.js'
import type { GatewayContext } from './gateway-context.js'
import { type GatewayTarget, parseGatewayTarget } from './gateway-request.js'
import type { Core } from '../../core/index.js'

/**
 * 'read' and 'write' are rights to the shard that the path names after the handler. A 'chooser' picks a shard among those
 * that its user may write to.
 */
export type RouteAccess = 'everyone' | 'read' | 'write' | 'chooser' | 'admin'

declare module 'fastify' {
  interface FastifyContextConfig {
    access?: RouteAccess
  }
  interface FastifyRequest {
    target: GatewayTarget
    credentials: Credentials
    /** Set for routes with 'read' or 'write' access. */
    shard: Shard | undefined
  }
}

export function registerAccess(app: FastifyInstance, context: GatewayContext): void {
  app.decorateRequest('target')
  app.decorateRequest('credentials')
  app.decorateRequest('shard', undefined)
  app.addHook('onRoute', ({ url, config }) => {
    if (config?.access === undefined) throw new Error(`The route ${url} does not say who may use it`)
  })
  app.addHook('onRequest', (request, reply, done) => {
    // No route matches, so the method is wrong. That error takes precedence over missing rights.
    if (request.is404) return done()
    authorize(context, request, reply)
    done()
  })
}

function authorize(context: GatewayContext, request: FastifyRequest, { raw }: FastifyReply): void {
  request.target = parseGatewayTarget(request.originalUrl)
  const credentials = readCredentials(request.raw, request.target)
  request.credentials = credentials
  // On the response itself, because blobs are served without fastify. It replaces a configured Cache-Control.
  if (isPersonal(credentials)) raw.setHeader('Cache-Control', uncached)
  switch (request.routeOptions.config.access) {
    case 'read':
    case 'write': {
      const right = request.routeOptions.config.access
      if (right === 'write') refuseConditions(request.headers)
      request.shard = shardOf(context.core, request.target)
      checkAccess(request.shard?.access ?? 'closed', { credentials, right })
      if (right === 'read' && request.shard?.access !== 'open') refuseVariantLink(request.target)
      return
    }
    case 'admin': {
      const { adminAccess } = context.core.snapshot()
      if (adminAccess === 'open') {
        throw new ClusterError('ACCESS_DENIED', 'There is no admin ACL, so that nobody may do this')
      }
      checkAccess(adminAccess, { credentials, right: 'admin' })
      return
    }
    case 'chooser':
      refuseConditions(request.headers)
      checkAccess('open', { credentials, right: 'write' })
      return
    default:
      checkAccess('open', { credentials, right: 'read' })
  }
}

/** The signature of a link is also valid in a header, so only its signed `user` shows that it is a link. */
function refuseVariantLink({ query = [] }: GatewayTarget): void {
  // Here, a number in `size` is the length of a slice.
  const isOfVariant = query.some(
    ([name, value]) => isImageParameter(name) && (name === 'size' ? /\D/.test(value) : value !== ''),
  )
  if (isOfVariant && firstOf(query, 'user') !== undefined)
    throw new ClusterError(
      'ACCESS_DENIED',
      'A link to a variant does not open the original: send it to an image server',
    )
}

/**
 * Undefined if there is no such bucket, but others have an ACL. The response must then be the same as for a bucket that the user may
 * not use, or the user could find out which ones exist.
 */
function shardOf({ snapshot }: Core, { handler, rest }: GatewayTarget): Shard | undefined {
  const slash = rest.indexOf('/')
  const id = slash < 0 ? rest : rest.slice(0, slash)
  if (id === '') throw new ClusterError('REQUEST_INVALID', `The address is /${handler}/<bucket>/…`)
  const { shards } = snapshot()
  const shard = shards.get(id)
  if (shard !== undefined) return shard
  for (const { access } of shards.values()) if (access !== 'open') return undefined
  throw new ClusterError('SHARD_UNKNOWN', `There is no bucket ${JSON.stringify(id)}`)
}

/** The shard of a route whose access is 'read' or 'write'. */
export function requireShard({ shard }: FastifyRequest): Shard {
  if (shard === undefined) throw new Error('This route names no shard')
  return shard
}
