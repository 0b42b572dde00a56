// Proxies that make a real store faulty until they are told to recover: real sockets, real HTTP.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { createServer, request as httpRequest } from 'node:http'

export interface SickProxy {
  /** `http://host:port`, of the proxy. */
  readonly url: string
  setSick(sick: boolean): void
}

/** Delays every chunk of a response by this much, over TCP; without it the bytes pass undelayed. */
export async function delayingProxy(target: string, delayMs: number): Promise<SickProxy> {
  let sick = false
  const port = Number(new URL(target).port)
  const { url } = await TcpProxy.start(
    () => port,
    (client, store) => {
      client.pipe(store)
      // In sequence, so that a chunk never overtakes the one before it.
      let sent: Promise<void> = Promise.resolve()
      store.on('data', (piece: Buffer) => {
        const arrives = new Promise<void>((resolve) => {
          if (sick) setTimeout(resolve, delayMs)
          else resolve()
        })
        sent = Promise.all([sent, arrives]).then(() => void client.write(piece))
      })
    },
  )
  return { url, setSick: (value) => (sick = value) }
}

/** Responds to batches and every second PUT with 500 itself, and forwards everything else. */
export async function refusingProxy(target: string): Promise<SickProxy> {
  let sick = false
  let puts = 0
  const port = await listenOnFreePort(
    createServer((request, response) => {
      if (sick && (request.url === '/-/blobs' || (request.method === 'PUT' && ++puts % 2 === 0))) {
        request.resume()
        request.on('end', () => response.writeHead(500, { 'Content-Length': 2 }).end('{}'))
        return
      }
      const { method, headers, url } = request
      const upstream = httpRequest(target, { method, headers, path: url }, (reply) => {
        response.writeHead(reply.statusCode ?? 502, reply.headers)
        reply.pipe(response)
      })
      upstream.on('error', () => response.destroy())
      request.pipe(upstream)
    }),
  )
  return { url: `http://127.0.0.1:${port}`, setSick: (value) => (sick = value) }
}
