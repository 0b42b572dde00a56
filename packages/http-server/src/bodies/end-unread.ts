// Handles a body that is still unread when the response is sent.
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/**
 * An unwanted body up to this size is read to its end, to keep the connection. A larger one closes the connection. The fast path of a
 * store accepts no more than this in one chunk, so an error response has the same effect on both paths.
 */
const unreadBytesMax = 64 * 1024
/** How long a client that is still sending may take to read its response. */
const lingerMs = 5_000

/** Call this before the head of the response is written. The rest of the body is never parsed as a request. */
export function endUnread(request: IncomingMessage, response: ServerResponse): void {
  const { headers, readableEnded } = request
  const chunked = headers['transfer-encoding'] !== undefined
  const large = Number(headers['content-length'] ?? 0) > unreadBytesMax
  if ((chunked || large) && !readableEnded) endConnection(request, response)
  // node:http discards the rest only of a body that nobody began to read.
  else if (!readableEnded && request.readableDidRead) request.removeAllListeners('readable').resume()
}

/** Closes the connection after this response, whatever the client still sends. Call it before the head is written, too. */
export function endConnection(request: IncomingMessage, response: ServerResponse): void {
  const { socket } = request
  response.setHeader('Connection', 'close')
  socket.destroySoon = () => linger(socket, request)
}

/**
 * Replaces closing the connection right after the response. Unread bytes that arrive then would make the system reset the connection,
 * and the client would never see the response (RFC 9112, 9.6).
 */
function linger(socket: Socket, request: IncomingMessage): void {
  socket.destroySoon = () => socket.destroy()
  endAndLinger(socket)
  // Without this, a request that was read by an iterator would not flow.
  request.removeAllListeners('readable').resume()
}

/** Ends our side of a connection. The socket must still be read, so that the client sees the response. */
export function endAndLinger(socket: Socket): void {
  socket.end()
  const timer = setTimeout(() => socket.destroy(), lingerMs)
  socket.once('close', () => clearTimeout(timer))
}
