// A real redis-server on a free port, with its own append-only file.
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { freePort } from './free-port.js'
import { ServerProcess } from './server-process.js'
import { TemporaryDirectory } from './temporary-directory.js'

const startTriesMax = 5

export interface RedisOptions {
  /** Its name in messages. */
  readonly name?: string
  /** Where its own directory is made. Default: the system's directory for temporary files. */
  readonly parentDirectory?: string
  readonly logPath?: string | undefined
  /** More arguments of redis-server, such as '--maxmemory-policy'. */
  readonly args?: readonly string[]
  readonly isSentinel?: boolean
}

export class RedisProcess {
  readonly name: string
  readonly port: number
  readonly #directory: TemporaryDirectory
  readonly #logPath: string | undefined
  readonly #args: readonly string[]
  readonly #isSentinel: boolean
  #process: ServerProcess | undefined

  private constructor(port: number, options: RedisOptions) {
    const { name = 'Redis', parentDirectory, logPath, args = [], isSentinel = false } = options
    this.#isSentinel = isSentinel
    this.name = name
    this.port = port
    this.#directory = new TemporaryDirectory({ parent: parentDirectory })
    this.#logPath = logPath
    this.#args = args
  }

  /** Resolves when it responds. */
  static async start(options: RedisOptions = {}): Promise<RedisProcess> {
    for (let tries = 1; ; tries++) {
      const redis = new RedisProcess(await freePort(), options)
      try {
        await redis.restart()
        return redis
      } catch (error) {
        await redis.close()
        if (tries === startTriesMax) throw error
      }
    }
  }

  get address(): string {
    return `127.0.0.1:${this.port}`
  }

  get pid(): number {
    return this.#process?.pid ?? 0
  }

  get running(): boolean {
    return this.#process?.running === true
  }

  /** Starts it with the data of its append-only file, always on the same port. Kills it first if it runs. */
  async restart(): Promise<void> {
    await this.kill()
    const { path } = this.#directory
    const settings = ['--bind', '127.0.0.1', '--dir', path, '--save', '']
    const durable = ['--appendonly', 'yes', '--appendfsync', 'always']
    const args = ['--port', String(this.port), ...settings, ...durable, ...this.#args]
    if (this.#isSentinel) {
      // A Sentinel does not start without a file for its state.
      const configPath = join(path, 'sentinel.conf')
      writeFileSync(configPath, '')
      args.unshift(configPath, '--sentinel')
    }
    const server = new ServerProcess('redis-server', args, { logPath: this.#logPath })
    this.#process = server
    await server.serves(this.name, () => isServedBy(server.pid, this.port))
  }

  /** Sends SIGKILL. What was acknowledged is in its file. */
  async kill(): Promise<void> {
    this.#process?.kill('SIGKILL')
    await this.#process?.ended()
  }

  /** Kills it and removes its data. It can be started again. */
  async loseData(): Promise<void> {
    await this.kill()
    rmSync(join(this.#directory.path, 'appendonlydir'), { recursive: true, force: true })
  }

  /** Suspends the process. Its connections stay open, but it does not respond. */
  freeze(): void {
    this.#process?.kill('SIGSTOP')
  }

  thaw(): void {
    this.#process?.kill('SIGCONT')
  }

  /** Kills it and starts it without data. */
  async restartEmpty(): Promise<void> {
    await this.restartFrom(undefined)
  }

  /** Copies its present data. restartFrom() goes back to the copy. */
  snapshot(): string {
    const copy = join(this.#directory.path, `snapshot-${Date.now()}`)
    cpSync(join(this.#directory.path, 'appendonlydir'), copy, { recursive: true })
    return copy
  }

  /** Kills it and starts it with the data of a snapshot, or without any. */
  async restartFrom(snapshot: string | undefined): Promise<void> {
    await this.loseData()
    const directory = join(this.#directory.path, 'appendonlydir')
    if (snapshot !== undefined) cpSync(snapshot, directory, { recursive: true })
    await this.restart()
  }

  async close(): Promise<void> {
    await this.kill()
    this.#directory.remove()
  }
}

/** Compares the pid, because another server may have taken the port and respond. */
function isServedBy(pid: number, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write('INFO server\r\n'))
    let response = ''
    socket.setTimeout(1_000, () => socket.destroy())
    socket.on('data', (data) => {
      response += data.toString()
      if (!response.includes('\r\nprocess_id:')) return
      resolve(response.includes(`\r\nprocess_id:${pid}\r\n`))
      socket.destroy()
    })
    socket.on('error', () => resolve(false))
    socket.on('close', () => resolve(false))
  })
}
