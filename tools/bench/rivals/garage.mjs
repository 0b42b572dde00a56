// Garage with two copies: two nodes on loopback, of which the first gets the requests.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '../../setup/commands.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { required } from '../lists.mjs'
import { freePort, runProgram, startServer, waitUntilReady } from '../store/servers/child.mjs'

const commandMs = 30_000

/** @type {import('./contenders.mjs').Start} */
export async function startGarage({ work }, scope) {
  const garage = required(findProgram('garage'))
  const secret = randomBytes(32).toString('hex')

  /** @param {string} name */
  async function startNode(name) {
    const [port, rpcPort] = [await freePort(), await freePort()]
    const configPath = join(work, `${name}.toml`)
    // Photos do not compress, so trying it would only cost Garage time.
    const config = `metadata_dir = ${JSON.stringify(join(work, name, 'metadata'))}
      data_dir = ${JSON.stringify(join(work, name, 'data'))}
      db_engine = "lmdb"
      replication_factor = 2
      compression_level = "none"
      rpc_bind_addr = "127.0.0.1:${rpcPort}"
      rpc_public_addr = "127.0.0.1:${rpcPort}"
      rpc_secret = "${secret}"
      [s3_api]
      s3_region = "us-east-1"
      api_bind_addr = "127.0.0.1:${port}"`
    writeFileSync(configPath, config, { mode: 0o600 })
    // By default it logs every request, which no other contender does.
    const child = startServer(garage, ['-c', configPath, 'server'], { env: { RUST_LOG: 'warn' } })
    scope.defer(child.kill)
    /** @param {string[]} args */
    const command = (...args) => runProgram(garage, ['-c', configPath, ...args], commandMs)
    await waitUntilReady(child, 'garage', () => command('status').then(Boolean))
    return { port, pid: child.pid, command, address: (await command('node', 'id', '--quiet')).trim() }
  }

  const nodes = /** @type {const} */ ([await startNode('node-1'), await startNode('node-2')])
  const [{ command, port }, other] = nodes
  await command('node', 'connect', other.address)
  for (const [zone, { address }] of nodes.entries())
    await command('layout', 'assign', '--zone', `zone-${zone}`, '--capacity', '100G', address.slice(0, 16))
  await command('layout', 'apply', '--version', '1')
  await command('key', 'import', '--yes', user, token)
  await command('bucket', 'create', bucket)
  await command('bucket', 'allow', '--read', '--write', bucket, '--key', user)
  return { port, pids: nodes.map(({ pid }) => pid) }
}
