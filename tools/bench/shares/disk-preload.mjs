// Makes the volumes and index logs in one directory as slow to read as those on a spinning disk. Load it with `node --import`. The query
// of its URL is JSON with `path`, `headPath`, `seekMs` and `bytesPerSecond`. Writes and synchronous reads cost nothing.
//
// Processes share the head through a file. It has no lock, so two reads that begin within microseconds may overlap.
import fs from 'node:fs'
import { DiskHead } from '../../../test-cluster/src/helpers/disk-head.mjs'

const { path, headPath, ...speed } = JSON.parse(decodeURIComponent(new URL(import.meta.url).search.slice(1)))
const headFile = fs.openSync(headPath, fs.constants.O_RDWR | fs.constants.O_CREAT)
const head = new DiskHead()
const fields = Object.keys(head)
const shared = new Float64Array(fields.length)
/** A backup reads the end of its last large reads again, which the page cache has. Smaller reads are never cached. */
const cache = { readBytesMin: 1024 * 1024, bytesMax: 16 * 1024 * 1024, file: -1, start: 0, end: 0 }
const { read } = fs

/** @param {number} fd @param {number} start @param {number} length */
function waitMsOf(fd, start, length) {
  const name = fs.readlinkSync(`/proc/self/fd/${fd}`)
  if (!name.startsWith(`${path}/volumes/`)) return 0
  const { ino: file, size } = fs.fstatSync(fd)
  const end = Math.min(size, start + length)
  const position = length < cache.readBytesMin ? start : firstUncached(file, start, end)
  fs.readSync(headFile, shared, 0, shared.byteLength, 0)
  Object.assign(head, Object.fromEntries(fields.map((field, at) => [field, shared[at]])))
  const nowMs = Number(process.hrtime.bigint()) / 1e6
  const waitMs = head.charge({ file, position, bytes: Math.max(0, end - position), nowMs }, speed)
  shared.set(Object.values(head))
  fs.writeSync(headFile, shared, 0, shared.byteLength, 0)
  return waitMs
}

/** @param {number} file @param {number} start @param {number} end */
function firstUncached(file, start, end) {
  if (file !== cache.file || start < cache.start || start > cache.end)
    Object.assign(cache, { file, start, end: start })
  const position = cache.end
  cache.end = Math.max(cache.end, end)
  cache.start = Math.max(cache.start, cache.end - cache.bytesMax)
  return position
}

/** @param {[number, Buffer, number, number, number, (...results: unknown[]) => void]} args */
function slowRead(...args) {
  const [fd, buffer, offset, length, position, done] = args
  const waitMs = typeof position === 'number' ? waitMsOf(fd, position, length) : 0
  if (waitMs === 0) return read(...args)
  const endsAtMs = performance.now() + waitMs
  read(fd, buffer, offset, length, position, (...results) => {
    setTimeout(done, Math.max(1, Math.ceil(endsAtMs - performance.now())), ...results)
  })
}

// The prototype has the symbol that promisify() needs.
Object.assign(fs, { read: Object.setPrototypeOf(slowRead, read) })
