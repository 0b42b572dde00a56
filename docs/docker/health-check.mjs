// `node health-check.mjs PORT` exits with 0 if the server on that loopback port is ready, whether it serves HTTP or HTTPS.
// Docker cannot extend its start period. So a start that has outlasted that period also counts as healthy while it makes progress.
import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { dirname, join } from 'node:path'

const timeoutMs = 5_000
/** As in the Dockerfile. */
const startPeriodMs = 300_000
const stalledMsMax = 300_000
const reportAgeMsMax = 30_000

/** @param {typeof http | typeof https} client @returns {Promise<number | string | undefined>} the status, or an error message */
function request(client) {
  const address = { host: '127.0.0.1', port: process.argv[2], path: '/-/ready' }
  // The certificate is for the server's public name, and the request contains no secret.
  const options = {
    ...address,
    agent: false,
    rejectUnauthorized: false,
    signal: AbortSignal.timeout(timeoutMs),
  }
  return new Promise((resolve) => {
    client
      .get(options, (response) => resolve(response.resume().statusCode))
      .on('error', (error) => resolve(error.message))
  })
}

function isLongStartMoving() {
  try {
    const path = join(dirname(process.env['BACKPACK_FILE'] ?? '/data/cluster.json'), 'opening.json')
    const { atMs, elapsedMs, stalledMs } = JSON.parse(readFileSync(path, 'utf8'))
    return (
      Math.abs(Date.now() - atMs) <= reportAgeMsMax && elapsedMs >= startPeriodMs && stalledMs < stalledMsMax
    )
  } catch {
    return false
  }
}

const plain = await request(http)
const result = plain === 200 || plain === 503 ? plain : await request(https)
const isStarting = result !== 200 && isLongStartMoving()
console.log(`/-/ready: ${result}${isStarting ? ', but the start is making progress' : ''}`)
process.exitCode = result === 200 || isStarting ? 0 : 1
