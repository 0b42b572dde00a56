// A store of an earlier release would lose a photo's headers or expiry. Such tasks wait until it is upgraded; all others proceed.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { HeadResult } from '@backpack/store-client'
import type { CopyContext } from './copy-context.js'
import { failed, type TaskResult } from './task-result.js'

export interface UpgradeQuestion {
  readonly path: string
  readonly source: ServerNode
  readonly target: ServerNode
  readonly signal: AbortSignal
}

/** Undefined if the copy can be tried. Sends no request as long as no store has refused a photo for this reason. */
export async function waitForUpgrade(
  { nodes }: Pick<CopyContext, 'nodes'>,
  { path, source, target, signal }: UpgradeQuestion,
): Promise<TaskResult | undefined> {
  if (!nodes.dropsDetails(target)) return undefined
  let head: HeadResult
  try {
    head = await nodes.head(source, path, signal)
    if (head.outcome !== 'found' || head.blob.detailsChecksum === undefined) return undefined
    if (await nodes.keepsDetails(target)) return undefined
  } catch (error) {
    signal.throwIfAborted()
    // The copy itself will meet the same error.
    if (codeOf(error) !== undefined) return undefined
    throw error
  }
  return failed(
    `${target.id} is of an earlier release, which keeps no headers: upgrade it`,
    Number.POSITIVE_INFINITY,
  )
}
