export { type BodyErrors, BodyReader, type BodySender } from './bodies/body-reader.js'
export { endAndLinger, endUnread } from './bodies/end-unread.js'
export { sendDeferredJson, withinHeartbeat } from './bodies/deferred-json.js'
export { CountedListener } from './connections/counted-listener.js'
export { AcceptedFirst } from './fairness/accepted-first.js'
export { clientOfAddress } from './fairness/client-of-address.js'
export { FairShares } from './fairness/fair-shares.js'
export { ChunkedBody } from './fast-path/chunked-body.js'
export { FastPathBody } from './fast-path/fast-path-body.js'
export { type FastPathConnection, FastPathConnections } from './fast-path/fast-path-connections.js'
export { FastPathHead, type HeaderLine } from './fast-path/fast-path-head.js'
export {
  type OwnHeaders,
  headWithBody,
  headWithoutBody,
  type FastPathMethod,
  FastPathRequest,
} from './fast-path/fast-path-request.js'
export { type Endpoint, listen, type Listener, type ListenerOptions, type ListenHandler } from './listen.js'
export { makeApp } from './make-app.js'
export type { CountedResponse } from './metrics/counted-messages.js'
export { MetricsRegistry } from './metrics/metrics-registry.js'
export { ResponseCounts } from './metrics/response-counts.js'
export { hasEnded, watchAbandonment } from './connections/connection-times.js'
export { Departures, type Requester } from './connections/departures.js'
export { isForeignWrite } from './requests/foreign-write.js'
export {
  expectsContinue,
  faultStatuses,
  isPlaceholderBody,
  placeholderBytesMax,
  unexpectedBody,
} from './requests/request-fault.js'
export { faultOfHead, type ListenerRules, RequestRules } from './requests/request-rules.js'
export { digestHeaders, digestsIn } from './bodies/body-digests.js'
export { faultOfWriteHeader } from './requests/write-headers.js'
export type { ServerLimits } from './server-limits.js'
export { type CertificateFiles, readCertificate, readPem } from './tls/certificate-files.js'
export { FileWatch } from './tls/file-watch.js'
