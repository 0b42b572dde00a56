// The 2013 package: installed from npm into the work folder, run through the preload shim, with its own Redis.
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from 'node:net'
import { freePort, runProgram, startServer, untilListening, waitUntilReady } from './child.mjs'

const packageName = 'backpack@0.5.5'
const installTimeoutMs = 120_000
const shimPath = fileURLToPath(new URL('original-shim.cjs', import.meta.url))

/** Installs the package once per work folder. Returns the folder of the package. @param {string} work */
export async function installOriginal(work) {
  const folder = join(work, 'original-package')
  const packageFolder = join(folder, 'node_modules', 'backpack')
  if (existsSync(join(packageFolder, 'package.json'))) return packageFolder
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, 'package.json'), '{"private":true}\n')
  const npmArgs = ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', packageName]
  await runProgram('npm', npmArgs, installTimeoutMs, folder)
  return packageFolder
}

/**
 * Starts Redis and the 2013 server on `data`, which is created when missing. CPU is that of both processes.
 * @param {{ work: string, data: string, dataFiles: number, direct?: boolean }} settings `dataFiles` data files are
 *   registered at each start (one takes 3,500 MiB)
 */
export async function startOriginal({ work, data, dataFiles, direct = false }) {
  const packageFolder = await installOriginal(work)
  await mkdir(data, { recursive: true })
  const redis = await startRedis(data)
  for (let file = 1; file <= dataFiles; file++)
    await redis.command('HSET', 'files', String(file), '{"readOnly":false}')
  const port = await freePort()
  const addresses = [port, redis.port].flatMap((each) => ['127.0.0.1', String(each)])
  const args = ['--require', shimPath, join(packageFolder, 'bin', 'backpack'), data, ...addresses]
  const env = { BACKPACK_2013_DIRECT: direct ? '1' : '0', NODE_NO_WARNINGS: '1' }
  const child = startServer(process.execPath, args, { env, quiet: true })
  const label = `2013 backpack + Redis, ${direct ? 'O_DIRECT' : 'through the page cache'}`
  return {
    ...(await untilListening(child, { port, label, path: 'no-such-file', status: 404 })),
    pids: [child.pid, redis.pid],
    /** Makes Redis save its keys, so that the next start finds them. */
    save: () => redis.command('SAVE'),
    stop: () => child.stop().then(redis.stop),
  }
}

/** Starts a Redis that saves only on demand. @param {string} directory */
export async function startRedis(directory) {
  const port = await freePort()
  const settings = ['--bind', '127.0.0.1', '--dir', directory, '--appendonly', 'no', '--save', '']
  const child = startServer('redis-server', ['--port', String(port), ...settings])
  /** Sends one command on its own connection. Returns the raw reply. @param {string[]} words */
  const command = async (...words) => {
    const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`)
    const socket = connect({ host: '127.0.0.1', port })
    socket.write(`*${words.length}\r\n${parts.join('')}`)
    return String(await once(socket, 'data').finally(() => socket.destroy()))
  }
  await waitUntilReady(child, 'redis-server', async () => (await command('PING')).startsWith('+PONG'))
  return { port, pid: child.pid, command, stop: child.stop }
}
