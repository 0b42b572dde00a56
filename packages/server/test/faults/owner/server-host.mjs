// Runs startBackpack() of a build: `node server-host.mjs WORKSPACE`. Each line of standard input is an order, and gets a line in response.
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import '../../../../../test-cluster/src/helpers/shifted-clock.cjs'
import { shortenLimits } from './server-preload.mjs'

const workspace = String(process.argv[2])
await shortenLimits(workspace)
const { startBackpack } = await import(
  pathToFileURL(join(workspace, 'packages/coordinator/dist/server.js')).href
)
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
