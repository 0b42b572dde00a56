// Runs startBackpack() of a build: `node server-host.mjs URL-OF-server.js`. Each line of standard input is an order, and gets a line in response.
import { createInterface } from 'node:readline'
import '../../../../../test-cluster/src/helpers/shifted-clock.cjs'

const { startBackpack } = await import(String(process.argv[2]))
let server

for await (const line of createInterface({ input: process.stdin })) {
  const { env, start, stop } = JSON.parse(line)
  Object.assign(process.env, env)
  try {
    if (stop) await server.close()
    if (start) server = await startBackpack(start)
    console.log(JSON.stringify({ url: server?.url }))
  } catch (error) {
    console.log(JSON.stringify({ error: String(error) }))
  }
}
process.exit()
