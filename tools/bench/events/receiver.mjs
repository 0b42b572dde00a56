// The application that gets the events. It does not verify or store them, so that the servers set the pace.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'

const waitMsMax = 120_000

/** It never responds to the path `/hang`. @param {import('../types.js').Scope} scope */
export async function startReceiver(scope) {
  /** By key, the time of its first event since the last clear(). @type {Map<string, number>} */
  const arrivals = new Map()
  const server = createServer((request, response) => {
    if (request.url === '/hang') return
    let body = ''
    request.setEncoding('utf8').on('data', (chunk) => (body += chunk))
    request.on('end', () => {
      const key = /"Key":"(.*?)"/.exec(body)?.[1]
      if (key !== undefined && !arrivals.has(key)) arrivals.set(key, performance.now())
      response.writeHead(204).end()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  scope.defer(() => server.close().closeAllConnections())
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())

  /** @param {number} count */
  const untilArrived = async (count) => {
    const deadlineMs = performance.now() + waitMsMax
    while (arrivals.size < count) {
      if (performance.now() > deadlineMs) throw new Error(`${arrivals.size} of ${count} events have arrived`)
      await delay(5)
    }
  }
  return { url: `http://127.0.0.1:${port}`, arrivals, untilArrived }
}

/** @typedef {Awaited<ReturnType<typeof startReceiver>>} Receiver */
