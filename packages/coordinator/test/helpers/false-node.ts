// A server that is not a store, or a faulty one: real HTTP, wrong behaviour.
import { storeStats } from '@backpack/test-cluster/store-stats'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { createServer as createHttpServer, type IncomingMessage, type RequestListener } from 'node:http'
import { crc32 } from 'node:zlib'

/** Responds with `handler`, and like a store to `/-/live` and `/-/stats`; returns its address. */
export async function falseNode(
  handler: RequestListener,
  { stats = {} }: { readonly stats?: object } = {},
): Promise<string> {
  const server = createHttpServer((request, response) => {
    if (request.url === '/-/live') response.end('{"live":true}')
    else if (request.url === '/-/stats') response.end(JSON.stringify(storeStats(stats)))
    else void handler(request, response)
  })
  return `http://127.0.0.1:${await listenOnFreePort(server)}`
}

/** Serves `/large` as a terabyte, as fast as it is read, and 404 for any other name. No socket buffer can hold that response. */
export function endlessNode(): Promise<string> {
  const chunk = Buffer.alloc(64 * 1024)
  return falseNode((request, response) => {
    if (request.url !== '/large') return void response.writeHead(404).end()
    const etag = '"018bcfe568000001-00000001"'
    response.writeHead(200, { 'Content-Type': 'image/jpeg', 'Content-Length': 2 ** 40, ETag: etag })
    const fill = () => {
      while (!response.destroyed && response.write(chunk));
    }
    response.on('drain', fill)
    fill()
  })
}

/** The ETag that a store returns for an upload of this body. */
export function etagOf({ headers }: IncomingMessage, body: string): string {
  return `"${String(headers['x-backpack-version'])}-${crc32(body).toString(16).padStart(8, '0')}"`
}

/** An address at which nothing listens. It is reserved for this process, so nobody else can listen there later. */
export async function deadAddress(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`
}
