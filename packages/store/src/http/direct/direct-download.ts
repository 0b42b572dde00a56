// Serves a direct GET of a blob with chunks, or of a range of it. Each chunk is read into the memory that its client's socket sends.
import { formatContentRange, parseRange, resolveRange } from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import type { DaemonLog } from '@backpack/system'
import type { BlobHandle } from '../../engine/blob/blob-handle.js'
import { isPlain } from '../../engine/blob/hot-chunks.js'
import { chunkBytes } from '../../engine/volume/needle-format.js'
import type { ByteRange } from '../../engine/volume/needle-reader.js'
import type { Store } from '../../store.js'
import type { FastPathResponse } from '../fast-path/fast-path-response.js'
import type { HttpLimits } from '../http-limits.js'
import { failIfStalled } from './call-streams.js'

export interface DirectDownloadContext {
  readonly store: Store
  readonly limits: HttpLimits
  readonly log: DaemonLog
  readonly response: FastPathResponse
  readonly route: (call: DirectCall) => void
  /** Counts and logs a response. */
  readonly count: (call: DirectCall, status: number) => void
}

interface Download {
  readonly blob: BlobHandle
  readonly range: ByteRange
  readonly status: number
  /** The verified beginning of the range. */
  readonly first: Buffer
}

/** Returns false if too many responses wait for their clients. The routes can then serve it with less memory. */
export function tryDownload(context: DirectDownloadContext, call: DirectCall, name: string): boolean {
  const { downloads } = context.store
  if (!downloads.tryHold(chunkBytes)) return false
  void serve(context, call, name).finally(() => downloads.release(chunkBytes))
  return true
}

async function serve(context: DirectDownloadContext, call: DirectCall, name: string): Promise<void> {
  const download = await begin(context, call, name).catch(() => undefined)
  if (download === undefined) return context.route(call)
  context.count(call, download.status)
  try {
    await send(context, call, download)
  } catch (error) {
    if (!call.isOver) context.log.error({ err: error, target: call.target }, 'a response ended early')
    call.fail(error)
  }
}

/** Sends the head, unless it throws or returns undefined. */
async function begin(
  { store, response }: DirectDownloadContext,
  call: DirectCall,
  name: string,
): Promise<Download | undefined> {
  const startedAtMs = performance.now()
  const blob = await store.openBlob(name, { withData: false, isAbandoned: () => call.isOver })
  // A blob without chunks may have replaced it.
  if (blob === undefined || blob.partBytes(0) > chunkBytes) return undefined
  const { info, needle } = blob
  const { range: text, 'if-match': etag = info.etag } = call.headers
  const requested = text === undefined ? { start: 0 } : parseRange(text)
  const range = requested && resolveRange(requested, info.sizeBytes)
  if (range === undefined || etag !== info.etag || !isPlain(needle.bytes, 0, needle.header)) return undefined
  store.lineage.requireVerified(info.location)
  const first = await blob.readInto(range, call.takeMemory(chunkBytes))
  const sizeBytes = range.end + 1 - range.start
  const headers = response.headersOf(needle.bytes, 0, needle.header)
  headers['content-length'] = String(sizeBytes)
  if (text !== undefined) headers['content-range'] = formatContentRange(range, info.sizeBytes)
  store.gets.add(sizeBytes, performance.now() - startedAtMs)
  const status = text === undefined ? 200 : 206
  call.writeHead(status, headers, first.length === sizeBytes ? first : undefined)
  return { blob, range, status, first }
}

async function send(
  { limits }: DirectDownloadContext,
  call: DirectCall,
  { blob, range: { start, end }, first }: Download,
): Promise<void> {
  const { onOver } = call
  let wake: (() => void) | undefined
  const onTaken = () => wake?.()
  call.onOver = () => {
    onOver()
    onTaken()
  }
  for (let at = start, bytes = first; !call.isOver;) {
    at += bytes.length
    if (!call.write(bytes, onTaken) && !call.isOver) {
      const stalled = failIfStalled(call, bytes.length, limits)
      await new Promise<void>((resolve) => (wake = resolve))
      clearTimeout(stalled)
    }
    if (at > end) call.end()
    else if (!call.isOver) bytes = await blob.readInto({ start: at, end }, call.takeMemory(chunkBytes))
  }
}
