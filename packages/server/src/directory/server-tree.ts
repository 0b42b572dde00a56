// Opens the configuration of a server or a member for a command.
import {
  type AuditEvent,
  type ClusterTree,
  FileTree,
  openTree,
  processActor,
  readMemberFile,
  withAudit,
} from '@backpack/cluster-model'
import { printNote } from '@backpack/command-line'
import { Ballast } from '@backpack/system'
import { lstatSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ballastBytes, dataFiles } from './data-directory.js'

/** Like the server, a command may use half of its ballast, so that a key can be revoked on a full disk. */
export async function openServerTree(path: string): Promise<ClusterTree> {
  if (readMemberFile(path) !== undefined) return openTree({ file: path })
  const ballastPath = join(dirname(path), dataFiles.ballast)
  if (lstatSync(ballastPath, { throwIfNoEntry: false })?.isFile() !== true) return FileTree.open({ path })
  return FileTree.open({ path, ballast: await new Ballast(ballastPath).upperHalf(ballastBytes) })
}

/** Begins the audit log of a server that has got its keys from a copy, which may still have some that were revoked. */
export async function recordOrigin(directory: string, event: AuditEvent): Promise<void> {
  await using tree = await openServerTree(join(directory, dataFiles.model))
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  await withAudit(tree, { actor: processActor('command'), events: [event], onWarning }, () =>
    Promise.resolve(),
  )
}
