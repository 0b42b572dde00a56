// Runs commands of this workspace one after the other in one process: `node command-host-process.mjs`. Each line of standard
// input is an order, each line of standard output an answer. Every command gets its own arguments, environment and streams.
import { Console } from 'node:console'
import { createRequire, syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { Readable, Writable } from 'node:stream'

/**
 * @typedef {object} Order
 * @property {string} path the file in `bin`
 * @property {readonly string[]} args
 * @property {Record<string, string>} env
 * @property {string} cwd
 * @property {string} input base64
 *
 * @typedef {object} Launcher
 * @property {(run: unknown, entry?: string) => Promise<void> | undefined} launch
 */

const { stdin, stdout } = process

const requireFile = createRequire(import.meta.url)
const pollMs = 1
/** A test that repeats a command is polling. Without a growing pause, it would keep a core busy for the whole wait. */
const pauseMsPerRepeat = 50
const pauseMsMax = 400
requireFile('./shifted-clock.cjs')
// A command that lowers its priority would slow down all later ones.
os.setPriority = () => undefined
syncBuiltinESMExports()

/** @param {Order} order */
async function run({ path, args, env, cwd, input }) {
  const before = process.getActiveResourcesInfo().length
  const [out, err] = [new Text(), new Text()]
  process.env = env
  // Under npx the commands print other lines. They check this variable only once, so one command would decide for all.
  delete process.env['npm_lifecycle_event']
  process.argv = [process.execPath, path, ...args]
  process.exitCode = undefined
  process.chdir(cwd)
  const own = { stdin: Readable.from([Buffer.from(input, 'base64')]), stdout: out, stderr: err }
  for (const [name, value] of Object.entries(own)) {
    Object.defineProperty(process, name, { value, configurable: true })
  }
  globalThis.console = new Console(out, err)
  await launch(path)
  // A separate process would end when nothing is left that it waits for.
  while (process.getActiveResourcesInfo().length > before) {
    await new Promise((resolve) => setTimeout(resolve, pollMs))
  }
  return { code: process.exitCode ?? 0, stdout: out.text, stderr: err.text }
}

/** Runs a file in `bin`. The file does not tell when it is done, but the launcher does. @param {string} path */
async function launch(path) {
  const launcher = /** @type {Launcher} */ (requireFile(join(dirname(path), '..', 'dist', 'launch.cjs')))
  const original = launcher.launch
  /** @type {Promise<void> | undefined} */
  let work
  launcher.launch = (...given) => (work = original(...given))
  try {
    delete requireFile.cache[path]
    requireFile(path)
    await work
  } finally {
    launcher.launch = original
  }
}

class Text extends Writable {
  /** @type {Buffer[]} */
  #chunks = []

  constructor() {
    super()
    // pino writes straight to descriptor 1, among the responses of this process, unless the stream has its own write().
    this.write = this.write.bind(this)
  }

  get text() {
    return Buffer.concat(this.#chunks).toString()
  }

  /** @param {Buffer} chunk @param {BufferEncoding} _encoding @param {() => void} done @override */
  _write(chunk, _encoding, done) {
    this.#chunks.push(chunk)
    done()
  }
}

let previous = { line: '', repeats: 0, endedAtS: 0 }
for await (const line of createInterface({ input: stdin })) {
  const repeats = line === previous.line ? previous.repeats + 1 : 0
  const idleMs = Math.max(0, process.uptime() - previous.endedAtS) * 1000
  const pauseMs = Math.min(pauseMsMax, repeats * pauseMsPerRepeat) - idleMs
  if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs))
  const response = await run(/** @type {Order} */ (JSON.parse(line)))
  previous = { line, repeats, endedAtS: process.uptime() }
  stdout.write(`${JSON.stringify(response)}\n`)
}
