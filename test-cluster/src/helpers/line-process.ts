// A child process that reads commands as lines from its standard input, and prints lines. It must exit when its input ends.
import type { ChildProcess } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { createInterface } from 'node:readline'
import { spawnClean } from '../servers/spawn-clean.js'

export class LineProcess {
  /** The printed lines that have not been consumed yet. */
  readonly lines: string[] = []
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown[]>
  readonly #events = new EventEmitter()
  #isOver = false

  constructor(program: string, args: readonly string[]) {
    this.#child = spawnClean(program, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    if (this.#child.stdout === null) throw new TypeError('The child has no output')
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      this.lines.push(line)
      this.#events.emit('change')
    })
    this.#closed = once(this.#child, 'close')
    this.#child.once('close', () => {
      this.#isOver = true
      this.#events.emit('change')
    })
    this.#child.stdin?.on('error', () => undefined)
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  send(order: object): void {
    this.#child.stdin?.write(`${JSON.stringify(order)}\n`)
  }

  /** Sends a command and returns the response, which is also a line of JSON. */
  async call<Result>(order: object): Promise<Result> {
    this.send(order)
    return JSON.parse(await this.next('{')) as Result
  }

  /** Takes the next line that begins with `beginning`. Rejects when the child ends without one. */
  async next(beginning: string): Promise<string> {
    while (true) {
      const at = this.lines.findIndex((line) => line.startsWith(beginning))
      if (at !== -1) return this.lines.splice(at, 1)[0] ?? ''
      if (this.#isOver) throw new Error(`The child ended and has not printed a line with ${beginning}`)
      await once(this.#events, 'change')
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }

  /** Resolves with the exit code when the child has ended and all its output was read. */
  async end(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.signal(signal)
    await this.#closed
    return this.#child.exitCode
  }
}
