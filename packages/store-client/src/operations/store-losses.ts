// Lists the versions that a store has lost, and tells a store about the loss of another. See docs/design/formats/losses.md.
import { detailOf, type Loss, lossesTarget, type LossPage, versionPattern } from '@backpack/protocol'
import * as z from 'zod'
import type { HeadResult, NodeBlob, NodeClient, StoreNode } from '../node-client.js'
import { notAStore } from '../node-responses.js'

const pageSchema = z.object({
  losses: z.array(
    z.object({
      name: z.string(),
      version: z.string().regex(versionPattern),
      tombstone: z.boolean(),
      isMarked: z.boolean(),
      expirySeconds: z.int().min(0),
    }),
  ),
  next: z.string().optional(),
})

const recordedSchema = z.object({ isRecorded: z.boolean() })

interface LossQuery {
  readonly after?: string | undefined
  readonly limit?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** Throws like getJson(). */
export async function listLosses(
  nodes: Pick<NodeClient, 'getJson'>,
  node: StoreNode,
  { after, limit, signal }: LossQuery = {},
): Promise<LossPage> {
  const query = new URLSearchParams()
  if (after !== undefined) query.set('after', after)
  if (limit !== undefined) query.set('limit', String(limit))
  const target = query.size === 0 ? lossesTarget : `${lossesTarget}?${query.toString()}`
  const { data } = pageSchema.safeParse(await nodes.getJson(node, target, signal))
  if (data === undefined) throw notAStore(node, 200, 'no list of losses')
  return data
}

/**
 * After 'recorded', the store durably refuses to serve anything older. 'present': it has that version or a newer one.
 * Throws like post().
 */
export async function recordLoss(
  nodes: Pick<NodeClient, 'post'>,
  node: StoreNode,
  { name, version, expirySeconds = 0 }: Pick<Loss, 'name' | 'version'> & Partial<Loss>,
  signal?: AbortSignal,
): Promise<'recorded' | 'present'> {
  const query = new URLSearchParams({ name, version, expiry: String(expirySeconds) })
  const { data } = recordedSchema.safeParse(
    await nodes.post(node, `${lossesTarget}?${query.toString()}`, signal),
  )
  if (data === undefined) throw notAStore(node, 200, 'no result')
  return data.isRecorded ? 'recorded' : 'present'
}

/** Yields at least one page. Throws like getJson(). */
export async function* lossPages(
  nodes: Pick<NodeClient, 'getJson'>,
  node: StoreNode,
  signal?: AbortSignal,
): AsyncGenerator<readonly Loss[], void, undefined> {
  let after: string | undefined
  do {
    const page = await listLosses(nodes, node, { after, signal })
    yield page.losses
    after = page.next
  } while (after !== undefined)
}

/** For the error of a read or lookup: the version that the store has lost, if it names one. */
export function lostVersionOf(error: unknown): string | undefined {
  const version = detailOf(error, 'code') === 'BLOB_DAMAGED' ? detailOf(error, 'version') : undefined
  return typeof version === 'string' && versionPattern.test(version) ? version : undefined
}

/** Turns the error for a lost version into an empty placeholder, which outranks older versions like any blob. Rethrows other errors. */
export function foundIfLost(error: unknown): HeadResult {
  const version = lostVersionOf(error)
  if (version === undefined) throw error
  const blob = {
    version,
    etag: `"${version}-00000000"`,
    sizeBytes: 0,
    contentType: 'application/octet-stream',
    lastModified: undefined,
    isLost: true,
  }
  return { outcome: 'found', blob }
}

/** Whether it is a placeholder of foundIfLost(), which must never be served. */
export function isLostBlob(blob: NodeBlob): boolean {
  return 'isLost' in blob
}
