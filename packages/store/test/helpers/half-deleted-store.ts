// A store of several volumes whose first half of blobs was deleted.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Store } from '../../src/index.js'

export const liveBlobs = 50
const blobBytes = 20_000

export function bodyOfLive(number: number): Buffer {
  return Buffer.alloc(blobBytes, `${number} `)
}

/** Returns its directory. The blobs `kept/0` and so on are there. */
export async function halfDeletedStore(): Promise<string> {
  const path = temporaryDirectory()
  const store = await Store.open({ path, reserveBytes: 0, compactGraceMs: 0, volumeBytesMax: 1_000_000 })
  for (let number = 0; number < liveBlobs; number++) {
    await store.put(`kept/${number}`, bodyOfLive(number))
    await store.put(`deleted/${number}`, bodyOfLive(number))
  }
  for (let number = 0; number < liveBlobs; number++) await store.delete(`deleted/${number}`)
  await store.close()
  return path
}
