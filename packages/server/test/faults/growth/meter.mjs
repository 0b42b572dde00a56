// Counts the work of this process, and prints the counts as a line on SIGUSR2. The figures of /proc would also include sockets, timers and
// the loading of code, which depend on how long a task takes.
import { subscribe } from 'node:diagnostics_channel'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { serialize } from 'node:v8'

/** The files of the stores and of the backup. */
const countedPath = /\/(?:disk-\d|backup)\//
/** Smaller messages of child processes are heartbeats and acknowledgements. */
const messageBytesMin = 512

const counts = { records: 0, reads: 0, bytesRead: 0, bytesWritten: 0, bytesListed: 0, changeKeys: 0 }
/** Whether a descriptor was last opened for a counted file. @type {Map<unknown, boolean>} */
const isCounted = new Map()
const { stdout } = process

process.on('SIGUSR2', () => stdout.write(`counts ${JSON.stringify(counts)}\n`))
subscribe('backpack:index-records', (count) => (counts.records += Number(count)))
// LevelDB maps its files into memory, so the work of an index shows only in what its process returns.
subscribe('child_process', (event) => {
  const { process: child } = /** @type {{ process: import('node:child_process').ChildProcess }} */ (event)
  child.on('message', (message) => {
    const { length } = serialize(message)
    if (length >= messageBytesMin) counts.bytesListed += length
    for (const each of Array.isArray(message) ? message : [])
      counts.changeKeys += each?.result?.visitedKeys ?? 0
  })
})

observe('open', (path, descriptor) => isCounted.set(descriptor, countedPath.test(String(path))))
for (const name of ['read', 'readv']) observe(name, countRead)
for (const name of ['write', 'writev']) observe(name, countWrite)
syncBuiltinESMExports()

/** @param {unknown} descriptor @param {number} bytes */
function countRead(descriptor, bytes) {
  if (isCounted.get(descriptor) !== true) return
  counts.reads++
  counts.bytesRead += bytes
}

/** @param {unknown} descriptor @param {number} bytes */
function countWrite(descriptor, bytes) {
  if (isCounted.get(descriptor) === true) counts.bytesWritten += bytes
}

/**
 * Reports the first argument and the result of each successful call of a function of `fs`, and of its synchronous form.
 * @param {string} name @param {(first: unknown, result: number) => void} report
 */
function observe(name, report) {
  for (const key of [name, `${name}Sync`]) {
    /** @param {Function} call @param {unknown} _this @param {unknown[]} args */
    const apply = (call, _this, args) => {
      if (key !== name) {
        const result = call(...args)
        report(args[0], result)
        return result
      }
      const callback = /** @type {Function} */ (args.pop())
      return call(...args, (/** @type {[Error | null, number]} */ ...results) => {
        if (!results[0]) report(args[0], results[1])
        callback(...results)
      })
    }
    Reflect.set(fs, key, new Proxy(Reflect.get(fs, key), { apply }))
  }
}
