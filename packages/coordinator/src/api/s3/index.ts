// Serves the S3 API on a port of its own, and exports what the combined port needs of it. Only coordinators that do so import this folder.
import type { ListenerRules, ListenHandler } from '@backpack/http-server'
import type { Core } from '../../core/index.js'
import { type Api, ApiHandler, fastPathWith } from '../common/fast-path.js'
import { type Listening, type ListenOptions, openPort } from '../common/open-port.js'
import { serveHttp } from '../common/serve-http.js'
import { handleS3Request, mayUpload } from './handle-s3-request.js'
import { endScans } from './operations/scan-bucket.js'
import { errorDocument, xmlType } from './xml.js'

export { handleS3Request } from './handle-s3-request.js'
export { endScans } from './operations/scan-bucket.js'
export { isObjectRead } from './routes.js'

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

export function s3Api(core: Core): Api {
  return { respond: (request) => handleS3Request(core, request), mayUpload: (head) => mayUpload(core, head) }
}

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function startS3(
  core: Core,
  { host, port, fastLane = true }: ListenOptions,
): Promise<Listening> {
  const api = s3Api(core)
  const handler: ListenHandler = (_request, response) => serveHttp(core, response, api.respond)
  let endpoint = ''
  const listening = await openPort(core, handler, {
    host,
    port,
    rules: xmlForm,
    fastPath: fastLane ? fastPathWith(core, (fastPath) => new ApiHandler(fastPath, () => api)) : undefined,
    whileStopping: () => endScans(core),
    onDrain: () => core.served.s3Endpoints.delete(endpoint),
  })
  endpoint = endpointOf(host, listening)
  core.served.s3Endpoints.add(endpoint)
  return listening
}

/** Where a listener serves S3, as an error message names it. */
export function endpointOf(host: string, { url, port }: Pick<Listening, 'url' | 'port'>): string {
  if (host !== '0.0.0.0' && host !== '::') return url.slice(0, -1)
  return `port ${port} of this host${url.startsWith('https:') ? ', with HTTPS' : ''}`
}
