// Serves the S3 API on a port of its own. Only coordinators that do so import this folder.
import type { ListenerRules, ListenHandler } from '@backpack/http-server'
import { type Listening, type ListenOptions, openPort } from '../common/open-port.js'
import type { CoordinatorContext } from '../../core/context.js'
import { handleS3Request } from './handle-s3-request.js'
import { S3FastPath } from './s3-fast-path.js'
import { serveHttp } from '../common/serve-http.js'
import { errorDocument, xmlType } from './wire/write-xml.js'

const faultCodes: Readonly<Record<string, string>> = {
  HEADERS_TOO_LARGE: 'RequestHeaderSectionTooLarge',
  HTTP_VERSION_UNKNOWN: 'HttpVersionNotSupported',
  METHOD_NOT_ALLOWED: 'MethodNotAllowed',
  REQUEST_TOO_SLOW: 'RequestTimeout',
}

export const xmlForm: ListenerRules = {
  contentType: xmlType,
  wrongMethod: 'METHOD_NOT_ALLOWED',
  render: (code, error) => errorDocument({ Code: faultCodes[code] ?? 'BadRequest', Message: error }),
  headers: () => [],
  judgesWrites: () => true,
}

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function startS3(
  context: CoordinatorContext,
  { host, port, fastLane = true }: ListenOptions,
): Promise<Listening> {
  const handler: ListenHandler = (_request, response) =>
    serveHttp(context, response, (sent) => handleS3Request(context, sent))
  let endpoint = ''
  const listening = await openPort(context, handler, {
    host,
    port,
    rules: xmlForm,
    fastPath: fastLane ? (own) => new S3FastPath(context, own).connections : undefined,
    onDrain: () => context.s3Endpoints.delete(endpoint),
  })
  endpoint = endpointOf(host, listening)
  context.s3Endpoints.add(endpoint)
  return listening
}

/** Where a listener serves S3, as an error message names it. */
export function endpointOf(host: string, { url, port }: Listening): string {
  if (host !== '0.0.0.0' && host !== '::') return url.slice(0, -1)
  return `port ${port} of this host${url.startsWith('https:') ? ', with HTTPS' : ''}`
}
