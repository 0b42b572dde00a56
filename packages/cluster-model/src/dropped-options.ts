// The part of the record of a start that raises an alarm. See docs/design/formats/start-options.md.
import * as z from 'zod'
import { changeNode } from './change-node.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { jsonCodec, readIfValid } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** An option that an earlier start had, and the last one lacks. The URLs of alerts are secrets, so they have no value. */
export interface DroppedOption {
  readonly name: string
  readonly value?: string | undefined
}

const codec = jsonCodec(
  z.looseObject({
    format: z.literal(1),
    dropped: z.array(z.object({ name: z.string(), value: z.string().optional() })).optional(),
  }),
)

/** Each member has a record of its own. */
export function startOptionsPathOf({
  machine,
}: {
  readonly machine?: { readonly id: string } | undefined
}): string {
  return `${machine === undefined ? '' : `${treePaths.machines}/${machine.id}`}${treePaths.startOptions}`
}

/** The dropped options of this machine. Throws the errors of the tree. */
export async function readDroppedOptions(tree: ClusterTree): Promise<DroppedOption[]> {
  return (await readIfValid(tree, startOptionsPathOf(tree), codec))?.dropped ?? []
}

/** Throws like changeNode(). */
export async function forgetDroppedOptions(tree: ClusterTree): Promise<void> {
  await changeNode(
    tree,
    startOptionsPathOf(tree),
    codec,
    (record) => record && { ...record, dropped: undefined },
  )
}
