// Rules for both kinds of tree. They accept only paths and data that ZooKeeper accepts, so that a model can move there from a file.
import { ClusterError } from '@backpack/protocol'

/** ZooKeeper accepts 1 MiB for a whole request. This leaves room for the path. */
export const nodeBytesMax = 1_000_000
/** The whole time of a call, including waits for the connection or the lock. */
export const operationMs = 5_000

const pathCharactersMax = 1_024
/** ZooKeeper refuses control characters, surrogates, private use characters and specials. */
const refusedCharacters = /[\u0000-\u001f\u007f-\u009f\ud800-\uf8ff\ufff0-\uffff]/

export function isPath(path: string): boolean {
  if (path === '/') return true
  const hasOnlyNames = path.startsWith('/') && !/\/\.{0,2}(?:\/|$)/.test(path)
  return hasOnlyNames && path.length <= pathCharactersMax && !refusedCharacters.test(path)
}

/** Throws TypeError: our own code makes the paths, and ids are checked where they enter. */
export function checkPath(path: string): void {
  if (!isPath(path))
    throw new TypeError(`Not a valid path in the cluster configuration: ${JSON.stringify(path)}`)
}

/** As checkPath(). Also refuses the root, which is neither created nor removed. */
export function checkPathBelowRoot(path: string): void {
  checkPath(path)
  if (path === '/') throw new TypeError('The root of the cluster configuration cannot be created or removed')
}

/** Throws NODE_TOO_LARGE. */
export function checkData(path: string, data: Buffer): void {
  if (data.length <= nodeBytesMax) return
  const message = `${path} would hold ${data.length} bytes; the limit is ${nodeBytesMax}`
  throw new ClusterError('NODE_TOO_LARGE', message, { path, bytes: data.length })
}

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

export const treeErrors = {
  missing: (path: string, cause?: unknown) =>
    new ClusterError('NODE_MISSING', `There is no ${path} in the cluster configuration`, { path, cause }),
  exists: (path: string, cause?: unknown) =>
    new ClusterError('NODE_EXISTS', `${path} already exists in the cluster configuration`, { path, cause }),
  notEmpty: (path: string, cause?: unknown) =>
    new ClusterError('NODE_NOT_EMPTY', `${path} has children`, { path, cause }),
  mismatch: (path: string, cause?: unknown) =>
    new ClusterError('VERSION_MISMATCH', `${path} was changed by another process`, { path, cause }),
  closed: () => new ClusterError('TREE_CLOSED', 'The cluster configuration is closed'),
}
