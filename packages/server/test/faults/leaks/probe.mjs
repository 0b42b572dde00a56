// Every process of the site loads this first. On a Unix socket of its own, it takes orders to run its jobs or to take a census.
import { AsyncLocalStorage } from 'node:async_hooks'
import childProcess from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import { syncBuiltinESMExports } from 'node:module'
import { createServer } from 'node:net'
import { basename, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers'
import { pathToFileURL } from 'node:url'
import { isMainThread } from 'node:worker_threads'
import { takeCensus } from './census.mjs'

/** Small bodies take the paths of large ones, and deferred work is soon due. */
const limits = {
  memoryBodyBytesMax: 65_536,
  quickBodyBytesMax: 65_536,
  partBytesMin: 1,
  partsGraceMs: 2_500,
  partsSweepEveryMs: 10_000,
  readRepairAfterMs: 100,
}
/** A pass of the replica's scrub takes nine seconds. */
const maintenance = { scrubDays: 0.000_1, compactIntervalMs: 10_000 }
/** A run of these jobs lasts for seconds, and the next one follows by itself. */
const continuousJob = /^(?:scrub|epoch-watch)/
const peerDeadlineMs = 200
const backupRetryMs = 3_600_000

/** @type {Set<import('@backpack/system').PeriodicJob>} */
const jobs = new Set()
/** @type {AsyncLocalStorage<number>} */
const clockAheadMs = new AsyncLocalStorage()
let backups = 0
/** @type {import('@backpack/coordinator').Coordinator} */
let coordinator

/** @param {{ directory: string, statsdPort: number, isShort: boolean, isBusy: boolean }} settings */
export async function startProbe({ directory, statsdPort, isShort, isBusy }) {
  const [, program = '', command] = process.argv
  if (!isMainThread || command === 'backup') return
  const isServer = command === 'start'
  const role = isServer ? 'server' : command === 'serve' ? 'replica' : basename(program, '.js')
  subscribe('backpack:job', (message) => {
    const job = /** @type {import('@backpack/system').PeriodicJob} */ (message)
    jobs.add(job)
    job.signal.addEventListener('abort', () => jobs.delete(job))
  })
  createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => undefined)
    void json(socket.iterator({ destroyOnReturn: false })).then(async (order) => {
      const [name, argument] = /** @type {[keyof typeof orders, string]} */ (order)
      socket.end(JSON.stringify(await orders[name](argument)))
    })
  })
    .listen({ path: join(directory, `${role} ${process.pid}`), exclusive: true })
    .unref()
  const built = (/** @type {string} */ name) =>
    import(pathToFileURL(join(program, `../../../${name}/dist/index.js`)).href)
  if (role === 'replica') {
    const { Store } = await built('store')
    const openStore = Store.open.bind(Store)
    Store.open = (/** @type {object} */ options) => openStore({ ...options, ...maintenance })
  }
  if (!isServer) return
  if (isShort) delete process.env['NODE_OPTIONS']
  if (isBusy) limits.partsSweepEveryMs = 3_600_000
  prepareBackups(isShort)
  const { Coordinator } = await built('coordinator')
  const open = Coordinator.open.bind(Coordinator)
  const statsd = { host: '127.0.0.1', port: statsdPort }
  Coordinator.open = async (/** @type {{ limits: object }} */ options) =>
    (coordinator = await open({ ...options, statsd, limits: { ...options.limits, ...limits } }))
}

const orders = {
  census: takeCensus,

  /** Runs each job once whose name has the prefix, and returns their names. */
  async jobs(prefix = '') {
    const all = [...jobs]
      .map((job) => ({ job, name: job.status.name }))
      .filter(({ name }) => name.startsWith(prefix))
    await Promise.all(all.filter(({ name }) => !continuousJob.test(name)).map(({ job }) => job.runNow()))
    return all.map(({ name }) => name.split(':')[0])
  },

  /** Only this run sees a clock on which the next attempt is due. Returns whether it was made. */
  async backup() {
    const job = [...jobs].find(({ status }) => status.name === 'backup')
    const before = backups
    await clockAheadMs.run(2 * backupRetryMs * (backups + 1), () => job?.runNow())
    clockAheadMs.disable()
    return backups > before
  },

  /** Shortens the deadlines for receivers and origins from now on. Their callbacks are recognized by their messages. */
  shortenDeadlines() {
    /** @param {() => void} callback @param {number} ms @param {[]} rest */
    const shortened = (callback, ms, ...rest) => {
      const isDeadline = ms >= 20_000 && /did not respond within|It is too slow/.test(String(callback))
      return setTimeout(callback, isDeadline ? peerDeadlineMs : ms, ...rest)
    }
    Object.assign(globalThis, { setTimeout: shortened })
    return true
  },

  /** Adds the listeners that only separate daemons have, and returns their ports. @param {string} configFile */
  async listen(configFile) {
    const address = { host: '127.0.0.1', port: 0 }
    return {
      plain: (await coordinator.listen(address)).port,
      images: (await coordinator.listenImages(address)).port,
      gateway: (await coordinator.listenGateway({ configFile })).port,
    }
  },
}

/** A real backup takes a CPU second to start, so later ones are replaced by a program that fails at once. @param {boolean} replacesAll */
function prepareBackups(replacesAll) {
  const { fork } = childProcess
  const now = performance.now.bind(performance)
  performance.now = () => now() + (clockAheadMs.getStore() ?? 0)
  Object.assign(childProcess, {
    /** @param {string} program @param {string[]} args @param {object} options */
    fork(program, args, options) {
      const isReplaced = args[0] === 'backup' && (backups++ > 0 || replacesAll)
      return fork(program, args, { ...options, ...(isReplaced && { execPath: '/bin/false' }) })
    },
  })
  syncBuiltinESMExports()
}
