// Whether the user who runs this can use the directory, and whether all files in it belong to the same user.
import type { Finding } from '@backpack/command-line'
import { constants, type Stats } from 'node:fs'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { refuseForeignFiles } from '../../engine/new-directory.js'
import type { DirectorySurvey } from './survey-directory.js'

const check = 'permissions'
/** As long as the directory is closed to others, the modes of the files in it do not matter. */
const othersMode = 0o007
const folders = ['.', 'volumes', 'incoming']

export async function checkOwnership(place: DirectorySurvey): Promise<Finding> {
  const { directory, exists, nearest, fileInTheWay } = place
  if (fileInTheWay !== undefined) {
    const remedy = 'Choose another directory'
    return { check, state: 'fail', says: `${fileInTheWay} is not a directory`, remedy }
  }
  const user = process.getuid?.()
  const who = user === undefined ? 'This user' : `User ${user}`
  if (!exists) return judgeMissing({ directory, nearest, who, isWritable: await isWritable(nearest) })
  const found = await fs.stat(directory)
  if (!(await isWritable(directory))) {
    return {
      check,
      state: 'fail',
      says: `${directory} belongs to user ${found.uid}, and ${who.toLowerCase()} cannot write there`,
      remedy: `Run this and the store as user ${found.uid}; or, as root: chown -R USER ${directory}`,
    }
  }
  try {
    await refuseForeignFiles(directory)
  } catch (error) {
    const remedy = 'Choose another directory'
    return { check, state: 'fail', says: (error as Error).message, remedy }
  }
  if (process.platform === 'win32')
    return {
      check,
      state: 'ok',
      says: `This user can write to ${directory}. Its access list was not checked`,
    }
  const foreignFile = await fileOfOther(directory, found)
  if (foreignFile !== undefined) {
    return {
      check,
      state: 'fail',
      says: `${directory} belongs to user ${found.uid}, but ${foreignFile.path} to user ${foreignFile.uid}`,
      remedy: `Run every command as the user of the store. To fix it: chown -R --reference=${directory} ${directory}`,
    }
  }
  if ((found.mode & othersMode) !== 0) {
    return {
      check,
      state: 'warn',
      says: `Every user on this machine can list ${directory}`,
      remedy: `The next start of the store restricts access. To do it now: chmod o= ${directory}`,
    }
  }
  const says = `${directory} belongs to user ${found.uid}`
  return { check, state: 'ok', says: found.uid === user ? says : `${says}: run the store as that user` }
}

function judgeMissing(place: {
  directory: string
  nearest: string
  who: string
  isWritable: boolean
}): Finding {
  const { directory, nearest, who, isWritable } = place
  if (isWritable)
    return {
      check,
      state: 'ok',
      says: `${directory} will be created, and will belong to ${who.toLowerCase()}`,
    }
  return {
    check,
    state: 'fail',
    says: `${who} can neither access ${directory} nor create it: ${nearest} does not allow it`,
    remedy: `As root: install -d -m 700 -o USER ${directory}`,
  }
}

function isWritable(path: string): Promise<boolean> {
  return fs.access(path, constants.R_OK | constants.W_OK | constants.X_OK).then(
    () => true,
    () => false,
  )
}

/** Returns the first file that does not belong to the owner of the directory. */
async function fileOfOther(
  directory: string,
  { uid }: Stats,
): Promise<{ path: string; uid: number } | undefined> {
  for (const folder of folders) {
    const names = await fs.readdir(join(directory, folder)).catch(() => [])
    for (const name of names) {
      const path = join(directory, folder, name)
      if (folder === '.' && name === 'lost+found') continue
      const found = await fs.lstat(path).catch(() => undefined)
      if (found !== undefined && found.uid !== uid) return { path, uid: found.uid }
    }
  }
  return undefined
}
