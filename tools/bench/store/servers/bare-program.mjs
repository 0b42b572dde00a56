// The least that a Node process can do to serve or take a large photo: a socket, the reads or writes of a file, a CRC-32 and one
// fdatasync. Arguments: a file of photos of the same length, one after the other, and this length. Prints its port.
import { closeSync, fdatasync, fstatSync, openSync, readSync, writev } from 'node:fs'
import { createServer } from 'node:net'
import { crc32 } from 'node:zlib'
/** @import { AddressInfo, Socket } from 'node:net' */

const pieceBytes = 256 * 1024
const [path = '', photoBytesText] = process.argv.slice(2)
const photoBytes = Number(photoBytesText)
const file = openSync(path, 'r+')
const checksums = checksumsOf(fstatSync(file).size)
let endBytes = fstatSync(file).size

const server = createServer({ noDelay: true }, (socket) => {
  const own = Buffer.allocUnsafeSlow(pieceBytes)
  /** @type {Upload | undefined} */
  let upload
  socket.on('error', () => socket.destroy())
  socket.on('data', (/** @type {Buffer} */ bytes) => {
    if (upload !== undefined) upload.add(bytes)
    else if (bytes[0] === 0x47) sendPhoto(socket, own, numberIn(bytes))
    else {
      const bodyAt = bytes.indexOf('\r\n\r\n') + 4
      upload = new Upload(() => {
        upload = undefined
        socket.write('HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n')
      })
      upload.add(bytes.subarray(bodyAt))
    }
  })
})
server.listen(0, '127.0.0.1', () => console.log(`${/** @type {AddressInfo} */ (server.address()).port}`))
process.once('SIGTERM', () => {
  closeSync(file)
  process.exit()
})

/** `own` is free again once it is sent. @param {Socket} socket @param {Buffer} own @param {number} number */
function sendPhoto(socket, own, number) {
  socket.cork()
  socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${photoBytes}\r\n\r\n`)
  const sendFrom = (/** @type {number} */ at) => {
    const piece = own.subarray(0, Math.min(pieceBytes, photoBytes - at))
    const position = number * photoBytes + at
    readSync(file, piece, 0, piece.length, position)
    if (crc32(piece) !== checksums.get(position)) throw new Error('the photo is damaged')
    const next = at + piece.length
    socket.write(piece, next < photoBytes ? () => sendFrom(next) : undefined)
  }
  sendFrom(0)
  socket.uncork()
}

/** Writes a photo behind the others when all of it is there, and syncs the file. */
class Upload {
  /** @type {Buffer[]} */
  #parts = []
  #missing = photoBytes
  #checksum = 0
  #done

  /** @param {() => void} done */
  constructor(done) {
    this.#done = done
  }

  /** @param {Buffer} bytes */
  add(bytes) {
    this.#parts.push(bytes)
    this.#checksum = crc32(bytes, this.#checksum)
    this.#missing -= bytes.length
    if (this.#missing > 0) return
    const position = endBytes
    endBytes += photoBytes
    writev(file, this.#parts, position, (error, written) => {
      if (error !== null || written !== photoBytes) throw error ?? new Error('a short write')
      fdatasync(file, (error) => {
        if (error !== null) throw error
        this.#done()
      })
    })
  }
}

/** Of every piece, by its position. @param {number} sizeBytes */
function checksumsOf(sizeBytes) {
  const found = /** @type {Map<number, number>} */ (new Map())
  const buffer = Buffer.allocUnsafeSlow(pieceBytes)
  for (let photoAt = 0; photoAt < sizeBytes; photoAt += photoBytes) {
    for (let at = 0; at < photoBytes; at += pieceBytes) {
      const piece = buffer.subarray(0, Math.min(pieceBytes, photoBytes - at))
      readSync(file, piece, 0, piece.length, photoAt + at)
      found.set(photoAt + at, crc32(piece))
    }
  }
  return found
}

/** The number in `GET /9e/37/u00000001.jpg`. @param {Buffer} bytes */
function numberIn(bytes) {
  return Number(bytes.toString('latin1', 12, 20))
}
