// A batch whose body is in memory, for the fast path and for direct calls.
import { batchHeadTarget, batchTarget, type Fence } from '@backpack/protocol'
import type { DaemonLog, ReusedBuffers } from '@backpack/system'
import type { Store } from '../../store.js'
import type { Permit, RequestAccess } from '../auth/request-access.js'
import { headBatch } from './head-batch.js'
import { readBatch } from './read-batch.js'
import { recordsIn } from './receive-batch.js'
import { storeBatch } from './store-batch.js'

export interface BatchContext {
  readonly store: Store
  readonly log: DaemonLog
  readonly access: RequestAccess
}

export interface AdmittedBatch {
  readonly target: string
  readonly permit: Permit
  readonly fence: Fence | undefined
  /** The body. */
  readonly buffer: Buffer
}

export interface BatchResponse {
  readonly chunks: readonly Buffer[]
  readonly sizeBytes: number
  /** Called when the body is no longer buffered: the kernel has it, or the client is gone. */
  readonly onTaken?: () => void
}

/** Calls `done` when the body is not needed any more. If it rejects, the caller does. */
export async function serveBatch(
  context: BatchContext,
  { target, permit, fence, buffer }: AdmittedBatch,
  buffers: ReusedBuffers,
  done: () => void,
  isAbandoned: () => boolean,
): Promise<BatchResponse> {
  const records = recordsIn(buffer, permit)
  if (target === batchTarget) {
    const isSigned = permit.checksum !== undefined
    const { body, settled } = await storeBatch(context, records, { isSigned, fence })
    void settled.then(done)
    return { chunks: [body], sizeBytes: body.length }
  }
  context.access.requireReader()
  const read = target === batchHeadTarget ? headBatch : readBatch
  const body = await read(context, records, buffers, isAbandoned)
  done()
  return { chunks: body.chunks, sizeBytes: body.sizeBytes, onTaken: body.release }
}
