// A copy of the store that 1.0.0 made. See fixtures/store-of-format-1/README.md.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Contents } from './filled-store.js'
import { volumePath } from './volume-on-disk.js'

const fixture = fileURLToPath(new URL('../fixtures/store-of-format-1', import.meta.url))
const bitmapHeaderBytes = 54

export function storeOfFormat1(): { path: string; contents: Contents } {
  const path = join(temporaryDirectory(), 'store')
  cpSync(fixture, path, { recursive: true })
  const packed = `${volumePath(path, 2)}.gz`
  writeFileSync(volumePath(path, 2), gunzipSync(readFileSync(packed)))
  rmSync(packed)
  rmSync(join(path, 'README.md'))
  const contents: Contents = new Map([
    ['pets/dog.jpg', Buffer.from('a dog that stays')],
    ['Sommer 2019/Am See ☀.jpg', Buffer.from('a lake in the sun')],
    ['posters/orange.bmp', orangePoster()],
    ['pets/cat.jpg', Buffer.from('a newer cat')],
    ['gone.jpg', undefined],
  ])
  return { path, contents }
}

/** A Windows bitmap of 640 × 600 pixels with 24 bits each. */
function orangePoster(): Buffer {
  const [width, height] = [640, 600]
  const bytes = Buffer.alloc(bitmapHeaderBytes + width * height * 3)
  bytes.fill(Buffer.from([0x30, 0x90, 0xf0]), bitmapHeaderBytes)
  bytes.write('BM')
  const fields = [bytes.length, 0, bitmapHeaderBytes, 40, width, height, 0x0018_0001, 0]
  fields.push(width * height * 3, 2835, 2835, 0, 0)
  for (const [at, value] of fields.entries()) bytes.writeUInt32LE(value, 2 + at * 4)
  return bytes
}
