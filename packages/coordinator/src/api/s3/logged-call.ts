// Collects what the request log says of one S3 request. It exists only while that log is on.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import type { RequestLog } from '../../core/index.js'
import { senderOf } from '../auth/client-actor.js'
import type { Signature } from '../auth/signature.js'
import type { ApiRequest } from '../common/messages.js'
import { pathOf, type Target } from '../common/target.js'

export class LoggedCall {
  operation: string
  /** Undefined if it cannot be decoded. A form replaces it, and the signature. */
  target: Target | undefined
  signature: Signature | undefined
  source: Target | undefined
  readonly #log: RequestLog
  readonly #request: ApiRequest
  readonly #snapshot: ClusterSnapshot

  /** `snapshot` is from the start of the request, so the log also names a key that was revoked before the response. */
  constructor(log: RequestLog, request: ApiRequest, snapshot: ClusterSnapshot) {
    this.operation = request.method
    this.#log = log
    this.#request = request
    this.#snapshot = snapshot
  }

  /** `name` is given for each object of a DeleteObjects. */
  write(status: number, name = this.target?.key): void {
    const { operation, target, source } = this
    const access = this.#snapshot.buckets.get(target?.bucket ?? '')?.access
    this.#log.write({
      api: 's3',
      ...senderOf(this.#snapshot, this.signature, access),
      operation,
      bucket: target?.bucket,
      name,
      source: source && `${source.bucket}/${source.key}`,
      path: target === undefined ? pathOf(this.#request.target) : undefined,
      address: this.#request.client,
      status,
    })
  }
}
