// @ts-check
// Finds out whether `npm start` can listen, before it builds for minutes. The cluster itself checks its arguments.

import { once } from 'node:events'
import { createServer } from 'node:net'
import { parseArgs } from 'node:util'
import { SetupError } from './setup-error.mjs'

const text = /** @type {const} */ ({ type: 'string' })

/**
 * Throws SetupError if a port is in use.
 * @param {string[]} args Those of `npm start`.
 */
export async function requireFreePorts(args) {
  const options = { host: text, port: text, 's3-port': text, 'store-port': text }
  const { values } = parseArgs({ args, options, strict: false })
  const storePort = Number(values['store-port'] ?? 12_011)
  const ports = [Number(values.port ?? 12_001), ...(storePort === 0 ? [] : [storePort, storePort + 1])]
  if (values['s3-port'] !== undefined) ports.push(Number(values['s3-port']))
  for (const port of ports) {
    if (!(await isTaken(port, String(values.host ?? '127.0.0.1')))) continue
    throw new SetupError(
      `Port ${port} is in use by another program.`,
      'Stop that one (`ss -ltnp` shows it), or choose others: npm start -- --port 12101 --store-port 12111',
    )
  }
}

/**
 * @param {number} port
 * @param {string} host
 */
async function isTaken(port, host) {
  const server = createServer()
  try {
    server.listen(port, host)
    await once(server, 'listening')
    return false
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'EADDRINUSE'
  } finally {
    server.close()
  }
}
