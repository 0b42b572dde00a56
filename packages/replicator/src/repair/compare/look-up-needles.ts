// Asks a node what it has now in place of needles that it did not list. A name that it does not know costs it no disk read.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf, pathOfName } from '@backpack/protocol'
import { checksumOfEtag, type HeadResult, lostVersionOf, type NodeClient } from '@backpack/store-client'
import { sleep, ThreadSlices } from '@backpack/system'
import pMap from 'p-map'
import { queryTombstoneTime } from '../../tombstone-time.js'
import { compareNeedles } from './compare-names.js'
import type { ListedNeedle } from './digest-lines.js'

const peeksAtOnce = 250
const headsAtOnce = 4
const attemptsMax = 3
const retryMs = 500

export interface NeedleLookup {
  readonly nodes: Pick<NodeClient, 'peek' | 'head' | 'getJson'>
  readonly signal: AbortSignal
}

export interface PresentNeedle extends ListedNeedle {
  /**
   * The node reports that the blob has expired. Its clock may be wrong, so the needle is no tombstone here, and ranks below all others
   * of its version. A copy of it checks that clock before it deletes anything.
   */
  readonly hasExpired?: boolean
  /** It has an expiry time, which may have passed. */
  readonly expires?: boolean
}

/** 'unreadable': the node may have the name, but does not show its needle. */
export type LookedUp = PresentNeedle | 'unreadable'

/** The node's needles by name. Throws NODE_AWAY, NODE_REFUSED and the signal's reason. */
export async function lookUpNeedles(
  lookup: NeedleLookup,
  node: ServerNode,
  unlisted: readonly ListedNeedle[],
): Promise<Map<string, LookedUp>> {
  const { nodes, signal } = lookup
  const found = new Map<string, LookedUp>()
  const equal: string[] = []
  const read = async (needle: ListedNeedle) => {
    const present = await head(lookup, node, needle)
    if (present === undefined) return
    found.set(needle.name, present)
    if (present !== 'unreadable' && compareNeedles(present, needle) === 0) equal.push(needle.name)
  }
  const slices = new ThreadSlices()
  for (let start = 0; start < unlisted.length; start += peeksAtOnce) {
    if (slices.isOver) await slices.next()
    signal.throwIfAborted()
    const some = unlisted.slice(start, start + peeksAtOnce)
    // Only a HEAD shows the checksum of the metadata, and the old needles of an unverified node.
    const peeks = await Promise.all(some.map(({ name }) => nodes.peek(node, name).catch(() => undefined)))
    await pMap(
      some.filter((_, at) => peeks[at]?.outcome !== 'missing'),
      read,
      { concurrency: headsAtOnce },
    )
  }
  if (equal.length === 0) return found
  // Either such a needle has just arrived, or the node has omitted it because its data is damaged. Its header does not show which.
  const { damaged } = await queryTombstoneTime(nodes, node, signal)
  if (damaged.count > 0) for (const name of equal) found.set(name, 'unreadable')
  return found
}

async function head(
  { nodes, signal }: NeedleLookup,
  node: ServerNode,
  { name, version }: ListedNeedle,
): Promise<LookedUp | undefined> {
  for (let attempt = 1; ; attempt++) {
    try {
      return needleOf(name, await nodes.head(node, pathOfName(name), signal))
    } catch (error) {
      const lost = lostVersionOf(error)
      if (lost !== undefined && lost > version) return { name, version: lost, checksum: '', tombstone: false }
      // A good copy replaces a needle that cannot be read. The store itself rejects a copy that is older.
      if (codeOf(error) === 'NODE_REFUSED') return 'unreadable'
      if (attempt === attemptsMax) throw error
      await sleep(retryMs, { signal })
    }
  }
}

function needleOf(name: string, result: HeadResult): PresentNeedle | undefined {
  if (result.outcome === 'found') {
    const { version, etag, detailsChecksum: details } = result.blob
    const expires = result.blob.expiresAtMs !== undefined
    return { name, version, checksum: checksumOfEtag(etag) ?? '', tombstone: false, details, expires }
  }
  if (result.outcome === 'missing' || result.version === undefined) return undefined
  const { version, ended } = result
  return ended === true
    ? { name, version, checksum: '', tombstone: false, hasExpired: true, expires: true }
    : tombstoneOf({ name, version })
}

/** How a store lists a tombstone, and a blob that has expired. */
export function tombstoneOf({ name, version }: Pick<ListedNeedle, 'name' | 'version'>): ListedNeedle {
  return { name, version, checksum: '00000000', tombstone: true }
}
