// Preload for the 2013 package on a Node of today, so that its files need no change:
// aligned-buffer (a native addon that no longer compiles), process.binding('constants') as one flat object, file
// closing without a callback. O_DIRECT is dropped unless BACKPACK_2013_DIRECT=1: the page cache is the faster choice.
'use strict'
const fs = require('node:fs')

const direct = process.env.BACKPACK_2013_DIRECT === '1'
const pageBytes = 4096
const ringBytes = 256 * 1024 * 1024
// WebAssembly memory is page-aligned, which Buffers are not; a ring stands for malloc and free. It holds thousands of
// blobs, far more than are ever under way at once.
/** @type {new (size: { initial: number }) => { buffer: ArrayBuffer }} */
const Memory = Reflect.get(globalThis, 'WebAssembly').Memory
const ring = direct ? new Memory({ initial: ringBytes / 65_536 }).buffer : undefined
let ringOffset = 0

const alignedBuffer = {
  alignment: () => pageBytes,
  buffer(/** @type {number} */ _alignment, /** @type {number} */ bytes) {
    if (ring === undefined) return Buffer.allocUnsafe(bytes)
    if (ringOffset + bytes > ringBytes) ringOffset = 0
    const buffer = Buffer.from(ring, ringOffset, bytes)
    ringOffset += Math.ceil(bytes / pageBytes) * pageBytes
    return buffer
  },
}

/** @param {object} owner @param {string} key @param {string} name @param {object} value */
function intercept(owner, key, name, value) {
  /** @type {(...args: unknown[]) => unknown} */
  const original = Reflect.get(owner, key)
  Reflect.set(owner, key, (/** @type {unknown[]} */ ...args) =>
    args[0] === name ? value : original.apply(owner, args),
  )
}

intercept(require('node:module'), '_load', 'aligned-buffer', alignedBuffer)
intercept(process, 'binding', 'constants', { ...fs.constants, O_DIRECT: direct ? fs.constants.O_DIRECT : 0 })
const close = fs.close
Reflect.set(fs, 'close', (/** @type {number} */ fd, callback = () => {}) => close(fd, callback))
process.removeAllListeners('warning')
