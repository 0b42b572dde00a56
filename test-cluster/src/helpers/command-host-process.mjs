// Runs commands of this workspace one after the other in one process: `node command-host-process.mjs`. Each line of standard
// input is an order, each line of standard output an answer. Every command gets its own arguments, environment and streams.
import { Console } from 'node:console'
import { createRequire } from 'node:module'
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
requireFile('./shifted-clock.cjs')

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

for await (const line of createInterface({ input: stdin })) {
  const response = await run(/** @type {Order} */ (JSON.parse(line)))
  stdout.write(`${JSON.stringify(response)}\n`)
}
