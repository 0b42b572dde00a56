// The simplest proxy in Node: node:http in front, an undici pool behind, no queue, no choice, no retry. Arguments: its own port,
// the port of the store, and the prefix to remove from names.
import { createServer } from 'node:http'
import { Pool } from 'undici'

const [listenPort, storePort, prefix = ''] = process.argv.slice(2)
const pool = new Pool(`http://127.0.0.1:${storePort}`, { connections: 64 })

createServer((request, response) => {
  const { method = 'GET', url = '/', headers } = request
  const path = url.startsWith(`/${prefix}`) ? `/${url.slice(prefix.length + 1)}` : url
  const body = method === 'PUT' ? request : null
  const length = headers['content-length']
  const sent = length === undefined ? {} : { 'content-length': length }
  pool
    .stream({ path, method, body, headers: sent }, ({ statusCode, headers: answered }) => {
      response.writeHead(statusCode, answered)
      return response
    })
    .catch((/** @type {Error} */ error) => response.destroy(error))
}).listen(Number(listenPort), '127.0.0.1')
