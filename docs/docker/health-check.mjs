// `node health-check.mjs PORT` exits with 0 if the server on that loopback port is ready, whether it serves HTTP or HTTPS.
import http from 'node:http'
import https from 'node:https'

const timeoutMs = 5_000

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

const plain = await request(http)
const result = plain === 200 || plain === 503 ? plain : await request(https)
console.log(`/-/ready: ${result}`)
process.exitCode = result === 200 ? 0 : 1
