// Records the timers, sockets and processes that the tests of one worker start, so that a file fails if it leaves one behind.
import childProcess, { ChildProcess } from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import { syncBuiltinESMExports } from 'node:module'
import { Server, Socket } from 'node:net'
import timers from 'node:timers'
import timerPromises from 'node:timers/promises'

/** A call of setTimeout() from node:timers/promises, which does not reveal its timer. */
interface Delay {
  readonly delayMs: number | undefined
  isPending: boolean
}

/** With the fields in which Node keeps its state. */
type Timer = NodeJS.Timeout & { _destroyed?: boolean; _idleTimeout?: number; _repeat?: number | null }
type Resource = Timer | Delay | Socket | Server | ChildProcess

/** The list is cleared of resources that no longer exist whenever it has grown by this many. */
const pruneEvery = 10_000
/** Most intervals are cleared sooner. */
const lastingMs = 500
const ownFrame = /helpers\/worker-watch\.ts/
const foreignFrame = /node_modules|node:|<anonymous>\)/
/**
 * The product has two timers that belong to the process and to no daemon: one empties idle pools of buffers, and the shared tick of
 * one second measures the lag of the event loop.
 */
const processTimers = [
  /^An interval.*\n +at \w*ReusedBuffers\.giveBack /,
  /^An interval of 1000 ms\n.*\n +at (?:share|align)Tick\d* /,
]

export class WorkerWatch {
  /** The processes that this process has started itself. */
  processStarts = 0
  /** Both are weak, because some tests check that a closed daemon is collected, and an Error holds the objects on its stack. */
  #resources: WeakRef<Resource>[] = []
  readonly #origins = new WeakMap<Resource, Error | string>()
  #pruneAt = pruneEvery
  #sharedStarts = 0

  /** There is one for each worker. It is kept in a global, because vitest loads the setup again for each file. */
  static get(): WorkerWatch {
    const holder = globalThis as { backpackWorkerWatch?: WorkerWatch }
    return (holder.backpackWorkerWatch ??= new WorkerWatch())
  }

  private constructor() {
    this.#watchTimers()
    this.#watchSockets()
    this.#watchProcesses()
    syncBuiltinESMExports()
  }

  /** Describes what is still open, each with the place where it was started. */
  leftovers(): string[] {
    return this.#findOpen().map(({ text }) => text)
  }

  /** Stops what is still open, except for delays, which have no handle. */
  stopLeftovers(): void {
    for (const { resource } of this.#findOpen()) {
      if (resource instanceof Socket) resource.destroy()
      else if (resource instanceof Server) resource.close()
      else if (resource instanceof ChildProcess) resource.kill('SIGKILL')
      else if (!('isPending' in resource)) clearTimeout(resource)
    }
  }

  #findOpen(): { resource: Resource; text: string }[] {
    return this.#resources.flatMap((reference) => {
      const resource = reference.deref()
      const description = resource && describeIfOpen(resource)
      if (resource === undefined || description === undefined) return []
      const frames = framesOf(this.#origins.get(resource))
      // Libraries such as undici keep an idle timer for the whole process.
      if ('hasRef' in resource && !resource.hasRef() && foreignFrame.test(frames[0] ?? '')) return []
      const text = [description, ...frames].join('\n')
      return processTimers.some((timer) => timer.test(text)) ? [] : [{ resource, text }]
    })
  }

  /** What `start` opens may stay for the later files of this worker. It must end by itself when the worker ends. */
  async share<Shared>(start: () => Shared | Promise<Shared>): Promise<Shared> {
    this.#sharedStarts++
    try {
      return await start()
    } finally {
      this.#sharedStarts--
    }
  }

  /** Forgets what is open, so that the next file is not blamed for it. */
  forget(): void {
    this.#resources = []
    this.#pruneAt = pruneEvery
  }

  #add(resource: Resource, origin: Error | string = new Error()): void {
    if (this.#sharedStarts > 0) return
    this.#origins.set(resource, origin)
    if (this.#resources.push(new WeakRef(resource)) < this.#pruneAt) return
    this.#resources = this.#resources.filter((reference) => reference.deref() !== undefined)
    this.#pruneAt = this.#resources.length + pruneEvery
  }

  #watchTimers(): void {
    const { setTimeout: setUnwatchedTimeout } = timers
    // An interval may last as long as the process, so its Error must go. Turning the stack into text is slow, and seldom needed.
    const releaseError = (timer: Timer): void => {
      const origin = this.#origins.get(timer)
      if (origin instanceof Error) this.#origins.set(timer, timer._destroyed ? '' : (origin.stack ?? ''))
    }
    const watched = {
      setTimeout: observe(timers.setTimeout, (timer: Timer) => this.#add(timer)),
      setInterval: observe(timers.setInterval, (timer: Timer) => {
        this.#add(timer)
        setUnwatchedTimeout(releaseError, lastingMs, timer).unref()
      }),
    }
    for (const holder of [timers, globalThis]) Object.assign(holder, watched)
    const { setTimeout: wait } = timerPromises
    timerPromises.setTimeout = async (delayMs, value, options) => {
      const delay = { delayMs, isPending: true }
      this.#add(delay)
      try {
        return await wait(delayMs, value, options)
      } finally {
        delay.isPending = false
      }
    }
  }

  #watchSockets(): void {
    subscribe('net.server.socket', (message) => this.#add((message as { socket: Socket }).socket, ''))
    Socket.prototype.connect = observe(Socket.prototype.connect, (socket: Socket) => this.#add(socket))
    Server.prototype.listen = observe(Server.prototype.listen, (server: Server) => this.#add(server))
  }

  #watchProcesses(): void {
    subscribe('child_process', (message) => {
      this.processStarts++
      this.#add((message as { process: ChildProcess }).process)
    })
    for (const name of ['spawnSync', 'execSync', 'execFileSync'] as const) {
      Object.assign(childProcess, { [name]: observe(childProcess[name], () => this.processStarts++) })
    }
  }
}

function describeIfOpen(resource: Resource): string | undefined {
  if (resource instanceof Socket) {
    const { destroyed, localPort, remotePort } = resource
    return destroyed ? undefined : `A connection from port ${localPort} to port ${remotePort}`
  }
  if (resource instanceof Server) {
    return resource.listening ? `A server at ${JSON.stringify(resource.address())}` : undefined
  }
  if (resource instanceof ChildProcess) {
    const { pid, exitCode, signalCode, spawnargs } = resource
    const isRunning = pid !== undefined && exitCode === null && signalCode === null
    return isRunning ? `The process ${pid}: ${spawnargs.join(' ').slice(-200)}` : undefined
  }
  if ('isPending' in resource) return resource.isPending ? `A delay of ${resource.delayMs} ms` : undefined
  if (resource._destroyed === true) return undefined
  return `${resource._repeat === null ? 'A timeout' : 'An interval'} of ${resource._idleTimeout} ms`
}

/** The same function, with its properties. `onResult` sees each call that returns. */
function observe<Target extends Function, Result>(
  target: Target,
  onResult: (result: Result) => void,
): Target {
  return new Proxy(target, {
    apply(original, self, args) {
      const result = Reflect.apply(original, self, args) as Result
      onResult(result)
      return result
    },
  })
}

function framesOf(origin: Error | string = ''): string[] {
  const stack = typeof origin === 'string' ? origin : (origin.stack ?? '')
  return stack.split('\n').filter((line) => line.startsWith('    at ') && !ownFrame.test(line))
}
