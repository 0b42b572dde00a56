// Writes the files that nginx serves: xx/yy/name. Writing them straight to disk is faster than PUT and has the same result.
import { mkdirSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { blobBody, blobName, folderCount } from '../blobs.mjs'
import { inParallel, range } from '../../lists.mjs'

const writersMax = 8

/** Makes all xx/yy/ folders below `root`, so that no PUT has to. @param {string} root */
export function makeFolders(root) {
  for (let number = 0; number < folderCount; number++)
    mkdirSync(join(root, dirname(blobName(number))), { recursive: true })
}

/** Writes blobs 0 … count − 1 below `root`. @param {{ root: string, pool: import('../../types.js').Pool, count: number }} tree */
export async function writeFileTree({ root, pool, count }) {
  makeFolders(root)
  await inParallel(writersMax, range(count), (number) =>
    writeFile(join(root, blobName(number)), blobBody(pool, number)),
  )
}
