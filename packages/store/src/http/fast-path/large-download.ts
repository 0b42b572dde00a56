// Serves a GET of a large blob on the socket, chunk by chunk. Each chunk is read into the same buffer, verified, and sent when the
// kernel has taken the one before.
import type { FastPathConnection } from '@backpack/http-server'
import type { DaemonLog } from '@backpack/system'
import type { BlobHandle } from '../../engine/blob/blob-handle.js'
import { isPlain } from '../../engine/blob/hot-chunks.js'
import type { Store } from '../../store.js'
import type { HttpLimits } from '../http-limits.js'
import { headRoomBytes, type FastPathNeedle } from './fast-path-response.js'

export interface DownloadContext {
  readonly store: Store
  readonly limits: HttpLimits
  readonly log: DaemonLog
}

export interface LargeResponse extends DownloadContext {
  readonly connection: FastPathConnection
  readonly name: string
  readonly isAbandoned: () => boolean
  /** Sends the head and what there is of the data. `onTaken` is called when the kernel has it, or the client is gone. */
  readonly send: (needle: FastPathNeedle, onTaken: () => void) => void
}

/**
 * Resolves when the kernel has taken the whole response, or when the client is gone. Returns false if node:http must respond. Then
 * nothing was sent.
 */
export async function sendLarge(response: LargeResponse): Promise<boolean> {
  const { store, name, connection, isAbandoned } = response
  const startedAtMs = performance.now()
  const blob = await store.openBlob(name, { withData: false, isAbandoned }).catch(() => undefined)
  if (blob === undefined || !isPlain(blob.needle.bytes, 0, blob.needle.header)) return false
  const memory = store.downloads.tryLend(blob.partBytes(0))
  if (memory === undefined) return false
  try {
    const first = await readFirst(blob, memory)
    if (first === undefined || connection.socket.destroyed) return connection.socket.destroyed
    const taken = new Promise<void>((resolve) => response.send(first, resolve))
    store.gets.add(blob.info.sizeBytes, performance.now() - startedAtMs)
    await taken
    await sendRest(response, { blob, memory, start: blob.partBytes(0) })
  } finally {
    store.downloads.takeBack(memory)
  }
  return true
}

/** Returns undefined if the first chunk cannot be read or is damaged. */
async function readFirst(blob: BlobHandle, memory: Buffer): Promise<FastPathNeedle | undefined> {
  const { header, bytes: prefix } = blob.needle
  const dataAt = headRoomBytes + header.prefixBytes
  const range = { start: 0, end: header.dataLength - 1 }
  const first = await blob.readInto(range, memory.subarray(dataAt)).catch(() => undefined)
  if (first === undefined) return undefined
  memory.set(prefix.subarray(0, header.prefixBytes), headRoomBytes)
  return { bytes: memory.subarray(0, dataAt + first.length), header }
}

/** Sends the data from `start`. If that fails, it ends the connection, because the client waits for the rest. */
export async function sendRest(
  { log, limits, connection }: Pick<LargeResponse, 'log' | 'limits' | 'connection'>,
  { blob, memory, start }: { blob: BlobHandle; memory: Buffer; start: number },
): Promise<void> {
  const { socket } = connection
  const { name, sizeBytes } = blob.info
  try {
    for (let at = start; at < sizeBytes && !socket.destroyed;) {
      const chunk = await blob.readInto({ start: at, end: sizeBytes - 1 }, memory)
      if (socket.destroyed) return
      at += chunk.length
      await new Promise<void>((resolve) => sendChunk(connection, limits, chunk, resolve))
    }
  } catch (error) {
    log.error({ err: error, name }, 'a response ended early')
    socket.destroy()
  }
}

/** `onTaken` is called when the kernel has the chunk, or the client is gone. */
export function sendChunk(
  connection: FastPathConnection,
  { stalledMs }: HttpLimits,
  chunk: Buffer,
  onTaken: () => void,
): void {
  const { socket } = connection
  connection.sinceMs = Date.now()
  socket.write(chunk, onTaken)
  if (socket.writableLength > 0 && socket.timeout !== stalledMs) socket.setTimeout(stalledMs)
}
