// Sends raw bytes on a new connection and returns everything received until the server closes it.
import { once } from 'node:events'
import { connect } from 'node:net'
import type { HostileRequest } from './hostile-requests.js'

/** The timeout for a response. */
export const waitMsMax = 10_000

export interface Exchange {
  readonly received: Buffer
  /** Of every response, in order. */
  readonly statuses: readonly number[]
  /** What was still awaited at the timeout. */
  readonly overdue: 'answer' | 'end' | undefined
}

/** Never rejects because of the server's behaviour. */
export async function exchange(port: number, { bytes, whole }: HostileRequest): Promise<Exchange> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true, allowHalfOpen: true })
  await once(socket, 'connect')
  const parts: Buffer[] = []
  return new Promise((resolve) => {
    let overdue: Exchange['overdue']
    const timer = setTimeout(() => {
      overdue = parts.length === 0 ? 'answer' : 'end'
      socket.destroy()
    }, waitMsMax)
    socket.on('data', (part: Buffer) => {
      parts.push(part)
      // Nothing more is sent after this, and the server closes the connection after its last response.
      if (!socket.writableEnded) socket.end()
    })
    socket.on('end', () => socket.end())
    // A reset is one of the ways in which a server may end a connection.
    socket.on('error', () => undefined)
    socket.on('close', () => {
      clearTimeout(timer)
      const received = Buffer.concat(parts)
      resolve({ received, statuses: statusesIn(received), overdue })
    })
    socket.write(bytes)
    if (!whole) socket.end()
  })
}

function statusesIn(received: Buffer): number[] {
  const lines = received.toString('latin1').matchAll(/HTTP\/1\.1 (\d{3}) [A-Z][A-Za-z ()'-]*\r\n/g)
  return [...lines].map(([, status]) => Number(status))
}
