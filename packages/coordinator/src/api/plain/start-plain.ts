// The plain listener serves the 2013 API and everything below /-/. The admin listener is the same without photos.
import { registerDaemon } from '@backpack/cluster-model'
import type { ListenHandler } from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import { lazily, ThreadSlices } from '@backpack/system'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type Core, kindOfMethod, noBucket } from '../../core/index.js'
import { packageVersion } from '../../package-version.js'
import { hasAdminKey, isHealthCheck, requireAdminKey } from '../auth/admin-key.js'
import { keylessRefusalOf } from '../auth/keyless-guard.js'
import { countedStatusOf, countTraffic } from '../common/count-traffic.js'
import { fastPathWith } from '../common/fast-path.js'
import { type Listening, type ListenOptions, openPort } from '../common/open-port.js'
import { sendCode, sendThrown } from '../common/responses.js'
import { headersOf } from '../common/serve-http.js'
import { describeCluster } from '../status/describe-cluster.js'
import type { StatusRoutes } from '../status/status-routes.js'
import { logPlainRequest } from './log-plain-request.js'
import { PlainHandler } from './plain-handler.js'
import { servePhoto } from './serve-photo.js'
import { serveUndelete, undeleteTarget } from './serve-undelete.js'

/** Resolves when the port is open, and registers the daemon until it is drained. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function startPlain(
  core: Core,
  { host, port, fastLane = true, localHostsOnly = false, localClientsOnly = false }: ListenOptions,
  { servesPhotos }: { readonly servesPhotos: boolean },
): Promise<Listening> {
  const { served, log } = core
  const checksHost = () => (localHostsOnly || !servesPhotos) && !core.snapshot().requiresKeys
  const keylessRules = { localClientsOnly, s3Domains: [] }
  let isDraining = false
  let status: StatusRoutes | undefined
  const openStatus = lazily(async () => {
    // The first command of the owner gets here while visitors read. In one piece, this would block them for 50 ms.
    const slices = new ThreadSlices()
    await import('@prometheus-io/client')
    await slices.next()
    const { openStatusRoutes } = await import('../status/status-routes.js')
    await slices.next()
    return (status = await openStatusRoutes(core, { draining: () => isDraining }))
  })
  // Uptime and process metrics count from here. The admin listener may never be used, so it waits for a request.
  if (servesPhotos) await openStatus()

  async function serveCounted(response: ServerResponse, serving: Promise<void>): Promise<void> {
    const { method = '' } = response.req
    await serving.catch((error: unknown) => {
      served.outcomes.noteError(kindOfMethod(method), error)
      sendThrown(response, error, log)
    })
    served.outcomes.noteStatus(kindOfMethod(method), response.statusCode)
    served.countPhotoResponse(method, countedStatusOf(response))
  }

  async function serveReserved(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url = '', headers } = request
    const snapshot = core.snapshot()
    if (url.startsWith(undeleteTarget)) {
      // A signed request may also come from a user who can write to the bucket. The route checks that.
      const isSigned = /^(?!basic |AWS4-)/i.test(headers.authorization ?? 'basic ')
      if (snapshot.requiresKeys && !isSigned && !requireAdminKey(core, response)) return
      const isAdmin = () => core.snapshot().requiresKeys && hasAdminKey(core, request)
      return serveCounted(response, serveUndelete(core, request, response, isAdmin))
    }
    if (snapshot.requiresKeys && !isHealthCheck(url) && !requireAdminKey(core, response)) return
    try {
      const routes = await openStatus()
      routes.serve(request, response)
    } catch (error) {
      // An upgrade may have removed the modules of the routes. `status` must still get the alarm that asks for a restart.
      if (url !== '/-/cluster' || request.method !== 'GET') throw error
      const body = JSON.stringify(await describeCluster(core))
      response.writeHead(200, { 'Content-Type': 'application/json; charset=utf-8' }).end(body)
    }
  }

  const handler: ListenHandler = (request, response) => {
    const { url = '' } = request
    if (core.requestLog !== undefined && (url.startsWith(undeleteTarget) || !isReservedTarget(url)))
      logPlainRequest(core, core.requestLog, response)
    if (servesPhotos && !isReservedTarget(url)) countTraffic(core, response, noBucket)
    const refusal =
      checksHost() && !isHealthCheck(url) ? keylessRefusalOf(keylessRules, headersOf(request)) : undefined
    if (refusal !== undefined) return sendThrown(response, new ClusterError('ACCESS_DENIED', refusal), log)
    if (isReservedTarget(url)) return serveReserved(request, response)
    if (servesPhotos) return serveCounted(response, servePhoto(core, request, response))
    return sendCode(response, 'NOT_FOUND', 'This port serves no photos, only the routes for backpack-cluster')
  }

  const listening = await openPort(core, handler, {
    host,
    port,
    rules: {
      s3Endpoint: () => [...served.s3Endpoints][0],
      acceptsS3Signature: (target) => core.snapshot().requiresKeys && isReservedTarget(target),
    },
    // The fast path does not look at the Host.
    fastPath:
      servesPhotos && fastLane && !checksHost()
        ? fastPathWith(core, (fastPath) => new PlainHandler(fastPath))
        : undefined,
    onDrain: () => (isDraining = true),
    onClosed: () => status?.close(),
  })
  try {
    const { url } = listening
    const registration = await registerDaemon(core.tree, {
      kind: 'coordinator',
      url,
      packageVersion: packageVersion(),
    })
    return {
      ...listening,
      drain: async () => void (await Promise.all([registration.close(), listening.drain()])),
    }
  } catch (error) {
    await listening.drain()
    throw error
  }
}

/** The coordinator handles these targets itself. */
function isReservedTarget(target: string): boolean {
  return target === '/stats' || target.startsWith('/-/') || target.startsWith('/stats?')
}
