// Each process of the cluster loads this first. It applies the settings in the daemon's file: a wrong clock, a slow disk, and for
// a coordinator short limits and its own proxies, so that one coordinator's links can be cut.
import fs, { existsSync, readFileSync, watch } from 'node:fs'
import { Socket } from 'node:net'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'

/**
 * @typedef {object} Settings
 * @property {number} clockOffsetMs
 * @property {'uncached' | 'slow' | 'hangs'} [disk]
 * @property {Record<string, number>} [proxyPorts] by the port of the store
 * @property {string} [zookeeper]
 * @property {number} [sessionTimeoutMs]
 * @property {Record<string, number>} [limits]
 */

const folder = process.env['BACKPACK_TEST_SETTINGS'] ?? ''
const [, program = ''] = process.argv
// Stores and coordinators are known by their directories, such as `store-1`.
const path = process.argv.map((each) => join(folder, `${basename(each)}.json`)).find(existsSync)
if (path !== undefined) await apply(path)

/** @param {string} file */
async function apply(file) {
  /** @returns {Settings} */
  const read = () => JSON.parse(readFileSync(file, 'utf8'))
  let settings = read()
  watch(folder, (_, name) => {
    if (name === basename(file)) settings = read()
  }).unref()
  shiftClock(() => settings.clockOffsetMs)
  slowDisk(() => settings.disk)
  const { proxyPorts, zookeeper, sessionTimeoutMs, limits } = settings
  if (proxyPorts !== undefined) redirect(proxyPorts)
  if (limits === undefined) return
  // The command has no flags for these options. It shares this class with the library.
  const { Coordinator, openTree } = await import(
    pathToFileURL(join(program, '../../../coordinator/dist/index.js')).href
  )
  const open = Coordinator.open.bind(Coordinator)
  Coordinator.open = async (
    /** @type {{ cluster: object, clusterSecret?: string, limits: object }} */ options,
  ) => {
    const cluster =
      zookeeper === undefined
        ? options.cluster
        : await openTree(
            { ...options.cluster, zookeeper },
            { sessionTimeoutMs, clusterSecret: options.clusterSecret },
          )
    return open({ ...options, cluster, limits: { ...options.limits, ...limits } })
  }
}

/** @param {() => number} offsetMs */
function shiftClock(offsetMs) {
  const realNow = Date.now
  Date.now = () => realNow() + offsetMs()
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [Date.now()] : args, newTarget),
  })
}

/**
 * Nothing is in the page cache of such a disk. A slow one takes 60 ms for each read, one after the other.
 *
 * @param {() => Settings['disk']} state
 */
function slowDisk(state) {
  const { read, write, readSync } = fs
  /** @type {Promise<unknown>} */
  let head = Promise.resolve()
  const delay = async (/** @type {boolean} */ isRead) => {
    if (isRead && state() === 'slow') await (head = head.then(() => sleep(state() === 'slow' ? 60 : 0)))
    while (state() === 'hangs') await sleep(10)
  }
  // Only the store gives a position.
  const delayed =
    (/** @type {Function} */ call) =>
    (/** @type {unknown[]} */ ...args) => {
      if (state() === undefined || typeof args[4] !== 'number') call(...args)
      else void delay(call === read).then(() => call(...args))
    }
  Object.assign(fs, {
    read: Object.defineProperties(delayed(read), Object.getOwnPropertyDescriptors(read)),
    write: Object.defineProperties(delayed(write), Object.getOwnPropertyDescriptors(write)),
    readSync: (/** @type {unknown[]} */ ...args) =>
      state() !== undefined && Number(args[4]) > 0 ? 0 : Reflect.apply(readSync, fs, args),
  })
}

/** @param {Record<string, number>} ports */
function redirect(ports) {
  const { connect } = Socket.prototype
  /** @this {Socket} @param {unknown[]} args */
  Socket.prototype.connect = function (...args) {
    // net.connect() passes its arguments as one array.
    const options = Array.isArray(args[0]) ? args[0][0] : args[0]
    if (ports[options?.port] !== undefined) options.port = ports[options.port]
    return Reflect.apply(connect, this, args)
  }
}
