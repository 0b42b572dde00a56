// The store under test: its own daemon, started as a user starts it.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { probe } from '../load/http-client.mjs'
import { freePort, startServer, waitUntilReady } from './child.mjs'

const readyTimeoutMs = 600_000
const workspaceRoot = fileURLToPath(new URL('../../../..', import.meta.url))

/**
 * Starts the daemon on `data`, which is created when missing.
 * @param {{ data: string, durability?: 'sync' | 'os', batchBlobsMax?: number, options?: string[], root?: string }} settings
 *   `root` is a built checkout, by default this one
 */
export async function startBackpack({
  data,
  durability = 'sync',
  batchBlobsMax,
  options = [],
  root = workspaceRoot,
}) {
  const binPath = join(root, 'packages', 'store', 'bin', 'backpack.cjs')
  if (!existsSync(binPath)) throw new Error(`${binPath} is missing`)
  const port = await freePort()
  const args = [
    binPath,
    'serve',
    data,
    '--port',
    String(port),
    '--log-level',
    'warn',
    '--durability',
    durability,
    ...options,
  ]
  if (batchBlobsMax !== undefined) args.push('--batch-blobs-max', String(batchBlobsMax))
  const server = startServer(process.execPath, args)
  await waitUntilReady(server, async () => (await probe(port, '-/ready')).status === 200, {
    timeoutMs: readyTimeoutMs,
    what: 'backpack',
  })
  return {
    port,
    pids: [server.pid],
    label: `backpack --durability ${durability}${batchBlobsMax === undefined ? '' : ` --batch-blobs-max ${batchBlobsMax}`}`,
    stop: () => server.stop(),
  }
}
