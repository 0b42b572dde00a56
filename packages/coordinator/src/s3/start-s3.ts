// Serves the S3 API on a port of its own. Only coordinators that do so import this folder.
import { type ListenerRules, makeServer, RequestRules } from '@backpack/http-server'
import { type Listening, type ListenOptions, openPort } from '../http/open-port.js'
import type { CoordinatorParts } from '../parts.js'
import { answerRequest } from './answer-request.js'
import { S3Lane } from './s3-lane.js'
import { serveHttp } from './serve-http.js'
import { errorDocument, xmlType } from './wire/write-xml.js'

const faultCodes: Readonly<Record<string, string>> = {
  HEADERS_TOO_LARGE: 'RequestHeaderSectionTooLarge',
  HTTP_VERSION_UNKNOWN: 'HttpVersionNotSupported',
  METHOD_NOT_ALLOWED: 'MethodNotAllowed',
  REQUEST_TOO_SLOW: 'RequestTimeout',
}

const xmlForm: ListenerRules = {
  contentType: xmlType,
  wrongMethod: 'METHOD_NOT_ALLOWED',
  render: (code, error) => errorDocument({ Code: faultCodes[code] ?? 'BadRequest', Message: error }),
  headers: () => [],
  judgesWrites: true,
}

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function startS3(
  parts: CoordinatorParts,
  { host, port, fastLane = true }: ListenOptions,
): Promise<Listening> {
  const rules = new RequestRules(parts.limits, xmlForm)
  let isDraining = false
  let endpoint = ''
  const server = makeServer((request, response) => {
    if (isDraining) response.setHeader('Connection', 'close')
    rules.admit(
      request,
      response,
      () => void serveHttp(parts, response, (sent) => answerRequest(parts, sent)),
    )
  }, parts.limits)
  rules.watch(server)
  const lane = fastLane ? new S3Lane(parts, { server, rules }).connections : undefined
  const listening = await openPort(parts, {
    host,
    port,
    server,
    rules,
    lane,
    onDrain: () => {
      isDraining = true
      parts.s3Endpoints.delete(endpoint)
    },
    close: () => void server.close(),
  })
  const isWildcard = host === '0.0.0.0' || host === '::'
  endpoint = isWildcard ? `port ${listening.port} of this host` : listening.url.slice(0, -1)
  parts.s3Endpoints.add(endpoint)
  return listening
}
