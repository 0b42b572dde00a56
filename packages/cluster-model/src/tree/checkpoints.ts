// Detects a ZooKeeper that was restored to an earlier state. When a member has seen a change, it raises a number, its checkpoint: first in
// ZooKeeper, and then in its data directory. So a ZooKeeper with a lower number lacks something that the member has seen.
//
// The versions of the znodes cannot show that. A machine that was down since the earlier state accepts it, and may raise them past those
// that were lost. See docs/design/formats/member.md.
import { parseJson, replacePrivateFile } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { treePaths } from '../znode-paths.js'
import type { ClusterTree, OwnMachine, TreeNode } from './cluster-tree.js'
import { retryOnConflict, writeNode } from './write-node.js'

const fileName = 'cluster-checkpoint.json'

const folderSchema = z.object({
  format: z.literal(1),
  /** `model restore` does not restore it, so a deliberate restore has another one. */
  tree: z.uuid(),
  /** The host of a member that has seen a later state of this tree. */
  olderThan: z.string().optional(),
})
const numberSchema = z.object({ format: z.literal(1), number: z.int() })
const fileSchema = numberSchema.extend({ tree: z.uuid(), machine: z.uuid() })

export type Checkpoint = z.output<typeof fileSchema>

/** Undefined if the file is missing, damaged, or left over from another machine. */
export async function readCheckpoint(directory: string, { id }: OwnMachine): Promise<Checkpoint | undefined> {
  const text = await readFile(join(directory, fileName), 'utf8').catch(() => '')
  const { data } = fileSchema.safeParse(parseJson(text))
  return data?.machine === id ? data : undefined
}

/** Atomic, and durable on return. */
export function saveCheckpoint(directory: string, checkpoint: Checkpoint): Promise<void> {
  return replacePrivateFile(join(directory, fileName), `${JSON.stringify(checkpoint)}\n`)
}

/** False after ZooKeeper has lost its data, also if the configuration has been restored. */
export async function hasCheckpoint(tree: ClusterTree, machine: OwnMachine): Promise<boolean> {
  return (await tree.get(pathOf(machine))) !== undefined
}

/** Changes only the tree. Throws its errors, also NODE_EXISTS if two members write the first checkpoint of a tree together. */
export async function raiseCheckpoint(
  tree: ClusterTree,
  machine: OwnMachine,
  last: Checkpoint | undefined,
): Promise<Checkpoint> {
  const node = await tree.get(treePaths.checkpoints)
  const folder = decode(folderSchema, node)
  const id = folder?.tree ?? randomUUID()
  if (node === undefined) await tree.create(treePaths.checkpoints, encode({ tree: id }))
  else if (folder === undefined) await tree.set(treePaths.checkpoints, encode({ tree: id }), node.version)
  const present = decode(numberSchema, await tree.get(pathOf(machine)))
  const number = Math.max(present?.number ?? 0, last?.number ?? 0) + 1
  await writeNode(tree, pathOf(machine), encode({ number }))
  return { format: 1, number, tree: id, machine: machine.id }
}

/**
 * Returns the host of a member that has seen a later state than the tree has. If that is this one, the tree is marked, so that the members
 * which know no better refuse it too. Read `last` before the tree is opened: a ZooKeeper server may lag behind a checkpoint that is saved later.
 */
export function detectOlderTree(
  tree: Pick<ClusterTree, 'get' | 'set'>,
  machine: OwnMachine,
  last: Checkpoint | undefined,
): Promise<string | undefined> {
  return retryOnConflict(() => compareAndMark(tree, machine, last))
}

async function compareAndMark(
  tree: Pick<ClusterTree, 'get' | 'set'>,
  machine: OwnMachine,
  last: Checkpoint | undefined,
): Promise<string | undefined> {
  const paths = [treePaths.checkpoints, `${treePaths.machines}/${machine.id}`, pathOf(machine)]
  const [folderNode, record, own] = await Promise.all(paths.map((path) => tree.get(path)))
  const folder = decode(folderSchema, folderNode)
  if (last === undefined || (decode(numberSchema, own)?.number ?? 0) >= last.number) return folder?.olderThan
  // Another tree is older only if this machine has used it before. It is not marked, because the other machines may be right to use it.
  if (folderNode === undefined || folder?.tree !== last.tree)
    return (own ?? record) === undefined ? folder?.olderThan : machine.host
  if (folder.olderThan === undefined) {
    // The mark stops the whole cluster. A read can be outdated even after a sync, but a conditional write needs a quorum.
    if (own !== undefined) await tree.set(pathOf(machine), own.data, own.version)
    const marked = encode({ ...folder, olderThan: machine.host })
    // If this fails, another member was faster, or the next start repeats it.
    await tree.set(treePaths.checkpoints, marked, folderNode.version).catch(() => undefined)
  }
  return machine.host
}

function pathOf({ id }: OwnMachine): string {
  return `${treePaths.checkpoints}/${id}`
}

function decode<Value>(schema: z.ZodType<Value>, node: TreeNode | undefined): Value | undefined {
  return schema.safeParse(node && parseJson(node.data.toString())).data
}

function encode(fields: object): Buffer {
  return Buffer.from(JSON.stringify({ format: 1, ...fields }))
}
