// The output of a child process. The streams are kept apart, because nobody can tell in which order it wrote to the two.
import type { ChildProcess } from 'node:child_process'
import { until } from '../helpers/until.js'

const charactersMax = 4 * 1024 * 1024
/** A busy machine may take long. */
const waitMsMax = 60_000

export class ProcessOutput {
  /** Only the tail of the output is kept, also of `stderr`. */
  stdout = ''
  stderr = ''
  #ended = false

  /** `onText` gets all output as it comes. */
  constructor(child: ChildProcess, onText: (text: string) => void = () => {}) {
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this[name] = (this[name] + text).slice(-charactersMax)
        onText(text)
      })
    }
    child.once('close', () => (this.#ended = true))
    child.once('error', (error) => {
      this.stderr += String(error)
      this.#ended = true
    })
  }

  /** Both streams, one after the other. */
  get all(): string {
    return `${this.stdout}${this.stderr}`
  }

  /** Resolves when one of the streams matches. Rejects when the process ends before that, or after `limitMs`. */
  async printed(pattern: RegExp, limitMs = waitMsMax): Promise<RegExpExecArray> {
    const find = () => pattern.exec(this.stdout) ?? pattern.exec(this.stderr)
    const isSettled = () => this.#ended || find() !== null
    await until(isSettled, `${String(pattern)} is printed`, limitMs).catch((late: Error) => {
      throw new Error(`${late.message}:\n${this.all}`, { cause: late })
    })
    const match = find()
    if (match === null) throw new Error(`It ended without ${String(pattern)}:\n${this.all}`)
    return match
  }
}
