// POST /-/blobs stores many small photos that came in one body, POST /-/blobs/read returns them in one, and POST /-/blobs/head reports
// which exist. So one request, one signature, one write and one sync serve them all. docs/design/formats/batch.md has the format. Most
// batches go through batch-fast-path.ts instead.
import { type BodyReader, clientOfAddress, watchAbandonment } from '@backpack/http-server'
import {
  batchHeadTarget,
  batchReadTarget,
  batchTarget,
  batchTombstonesTarget,
  scanReadTarget,
} from '@backpack/protocol'
import { historyTargets } from '@backpack/store-client'
import { type DaemonLog, ReusedBuffers } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import type { Store } from '../../store.js'
import { announcedBatchBytes, receiveBatch } from '../batch/receive-batch.js'
import { headBatch } from '../batch/head-batch.js'
import { historyBatch } from '../batch/history-batch.js'
import { readBatch } from '../batch/read-batch.js'
import type { Permit, RequestAccess } from '../auth/request-access.js'
import { fenceIn } from '../request-fence.js'
import { storeBatch } from '../batch/store-batch.js'
import { tombstoneBatch } from '../batch/tombstone-batch.js'
import { parsedQuery } from './read-options.js'
import { scanQuery } from './scan-routes.js'

interface RouteContext {
  readonly store: Store
  readonly bodies: BodyReader
  readonly log: DaemonLog
  readonly access: RequestAccess
}

export function registerBatchRoute(app: FastifyInstance, { store, bodies, log, access }: RouteContext): void {
  app.post(batchTarget, async (request, reply) => {
    const sizeBytes = announcedBatchBytes(request)
    const isSigned = request.getDecorator<Permit>('permit').checksum !== undefined
    const release = await store.batches.writes.hold(
      sizeBytes,
      clientOfAddress(request.raw.socket.remoteAddress),
    )
    let settled: Promise<unknown> | undefined
    try {
      const records = await receiveBatch({ request, reply, bodies }, sizeBytes)
      const stored = await storeBatch({ store, log }, records, { isSigned, fence: fenceIn(request.headers) })
      settled = stored.settled
      reply.header('Content-Type', 'application/octet-stream')
      return await reply.send(stored.body)
    } finally {
      if (settled === undefined) release()
      else void settled.then(release)
    }
  })

  app.post(batchTombstonesTarget, async (request, reply) => {
    const sizeBytes = announcedBatchBytes(request)
    const release = await store.batches.writes.hold(
      sizeBytes,
      clientOfAddress(request.raw.socket.remoteAddress),
    )
    try {
      const records = await receiveBatch({ request, reply, bodies }, sizeBytes)
      const body = await tombstoneBatch(store, records, fenceIn(request.headers))
      return await reply.header('Content-Type', 'application/octet-stream').send(body)
    } finally {
      release()
    }
  })

  const buffers = new ReusedBuffers()
  for (const [target, read] of [
    [batchHeadTarget, headBatch],
    [batchReadTarget, readBatch],
    [scanReadTarget, readBatch],
    [historyTargets.readBatch, historyBatch],
  ] as const)
    app.post(target, async (request, reply) => {
      access.requireReader()
      const reads =
        target === scanReadTarget ? store.scans.readsOf(parsedQuery(scanQuery, request).id) : undefined
      const context = { store, log, reads }
      const sizeBytes = announcedBatchBytes(request)
      const releaseNames = await store.batches.writes.hold(
        sizeBytes,
        clientOfAddress(request.raw.socket.remoteAddress),
      )
      try {
        const names = await receiveBatch({ request, reply, bodies }, sizeBytes)
        const { chunks, release } = await read(context, names, buffers, watchAbandonment(request.raw.socket))
        // The client may have gone meanwhile.
        if (reply.raw.closed) release()
        else reply.raw.once('close', release)
        reply.header('Content-Type', 'application/octet-stream')
        return await reply.send(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks))
      } finally {
        releaseNames()
      }
    })
}
