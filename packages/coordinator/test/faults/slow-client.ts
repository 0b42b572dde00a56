// Clients that hold a connection for as long as they can: each sends, or reads, one byte at a time.
import { connect, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import { toBytes } from '@backpack/test-cluster/raw-http'

export interface SlowClient {
  /** For messages. */
  readonly what: string
  readonly socket: Socket
  /** One byte more, in or out. */
  tick(): void
}

/** Sends `begin` at once, then what `drip` returns, byte by byte, forever. */
export function slowSender(port: number, begin: string, drip: string): SlowClient {
  const socket = held(connect({ port, host: '127.0.0.1', noDelay: true, allowHalfOpen: true }))
  socket.resume()
  socket.write(toBytes(begin))
  let at = 0
  return {
    what: `after ${JSON.stringify(begin)}`,
    socket,
    tick: () => {
      if (!socket.destroyed && drip !== '') socket.write(toBytes(drip[at++ % drip.length] as string))
    },
  }
}

/** Sends a request and reads one byte of the response at each tick. */
export function slowReader(port: number, request: string): SlowClient {
  // Into a buffer of one byte, so that nothing is read ahead here.
  const onread = { buffer: Buffer.alloc(1), callback: () => false }
  const socket = held(connect({ port, host: '127.0.0.1', noDelay: true, onread }))
  socket.write(toBytes(request))
  return { what: 'reading', socket, tick: () => void socket.resume() }
}

function held(socket: Socket): Socket {
  socket.on('error', () => socket.destroy())
  onTestFinished(() => void socket.destroy())
  return socket
}
