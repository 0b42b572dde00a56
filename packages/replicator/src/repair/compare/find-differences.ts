// Finds the names in which nodes differ, among the selected needles. However many there are, each node is listed at most twice.
//
// 1. All nodes but the fullest are listed into sets of fingerprints.
// 2. The fullest node is listed in the order of its volumes. A needle that some set lacks is a candidate.
// 3. Each other node is listed likewise if its set has needles that are not accounted for.
//
// A listing is no snapshot. For example, A lists x, a client overwrites x on both nodes, and B then lists only the new version. So each
// candidate is looked up on the nodes that did not list it, and counts only if one of them still has an older version or none.
import type { ServerNode } from '@backpack/cluster-model'
import { msOfVersion } from '@backpack/protocol'
import { ThreadSlices } from '@backpack/system'
import { compareNeedles, type Listing } from './compare-names.js'
import type { ListedNeedle } from './digest-lines.js'
import { fingerprintOf, FingerprintSet } from './fingerprint-set.js'
import { listNeedles } from './list-needles.js'
import { type LookedUp, lookUpNeedles, type NeedleLookup, tombstoneOf } from './look-up-needles.js'
import { damaged, type DigestQuery } from './query-digests.js'
import type { ComparedNodes, SelectedGroups } from './select-groups.js'

/** A node may list this many times more names than expected, because copies arrive meanwhile. */
const listedTimesMax = 4
/** The size of a line of a listing without its name. */
const lineBytes = 100
/** A store lists in at most this many parts. */
const partsMax = 65_536

export interface DifferenceSearch extends ComparedNodes {
  readonly query: DigestQuery & NeedleLookup
  readonly pageNamesMax: number
  readonly pageBytesMax: number
  readonly fingerprintsMax: number
  /** Once true, it must stay true. */
  readonly isStopped: () => boolean
}

export interface DifferencePage {
  /** How many candidates it had. */
  readonly names: number
  /** By node ID, for compareNames(). The first listing is that of the source, in the order of its volumes. */
  readonly listings: ReadonlyMap<string, Listing>
  /** Whether the node's listing lacks the name only because its needle may be damaged. */
  readonly isUnreadable: (nodeId: string, name: string) => boolean
}

interface Candidate {
  readonly needle: ListedNeedle
  /** The nodes that did not list it. */
  readonly others: readonly ServerNode[]
}

/** Never rejects because of a node. It has found everything unless it was stopped, or has left a node out. */
export async function* findDifferences(
  search: DifferenceSearch,
  selected: SelectedGroups,
): AsyncGenerator<DifferencePage, void, undefined> {
  const counts = [...selected.counts.values()]
  const fingerprints = counts.reduce((sum, count) => sum + count, 0) - Math.max(...counts)
  const parts = Math.min(partsMax, Math.max(1, Math.ceil(fingerprints / search.fingerprintsMax)))
  for (let part = 0; part < parts; part++) yield* new PartSearch(search, { ...selected, part, parts }).run()
}

/** What the nodes have now under these names. Unlike a listing, a lookup misses no name that is being replaced. Never rejects because of a node. */
export async function lookUpPage(
  lookup: NeedleLookup,
  { reachable, leaveOut }: ComparedNodes,
  names: readonly string[],
): Promise<DifferencePage> {
  const listings = new Map<string, Listing>()
  const unlisted = names.map((name) => tombstoneOf({ name, version: '' }))
  const lookUp = async (node: ServerNode) => {
    const listing = new Map<string, ListedNeedle>()
    for (const [name, needle] of await lookUpNeedles(lookup, node, unlisted)) {
      // It may be the only copy of the newest version.
      if (needle === 'unreadable')
        return leaveOut(node, 'it cannot read a photo that was replaced during the repair')
      listing.set(name, needle)
    }
    listings.set(node.id, listing)
  }
  await Promise.all(reachable().map((node) => lookUp(node).catch((error: unknown) => leaveOut(node, error))))
  return { names: names.length, listings, isUnreadable: () => false }
}

class PartSearch {
  readonly #search: DifferenceSearch
  readonly #selected: SelectedGroups
  /** By node ID. */
  readonly #sets = new Map<string, FingerprintSet>()

  constructor(search: DifferenceSearch, selected: SelectedGroups) {
    this.#search = search
    this.#selected = selected
  }

  async *run(): AsyncGenerator<DifferencePage, void, undefined> {
    const nodes = this.#search.reachable().sort((one, other) => this.#countOf(other) - this.#countOf(one))
    await Promise.all(nodes.slice(1).map((node) => this.#load(node)))
    for (const node of nodes) {
      if (this.#sets.get(node.id)?.pending === 0) continue
      for await (const candidates of this.#candidatesOf(node)) {
        const page = await this.#confirm(node, candidates)
        if (this.#mayUse(node)) yield page
      }
    }
  }

  async #load(node: ServerNode): Promise<void> {
    const set = new FingerprintSet(Math.min(this.#countOf(node), this.#search.fingerprintsMax))
    this.#sets.set(node.id, set)
    const needlesMax = listedTimesMax * Math.max(this.#countOf(node), this.#search.pageNamesMax)
    for await (const needles of this.#list(node)) {
      for (const needle of needles) set.add(fingerprintOf(needle))
      if (set.size > needlesMax)
        this.#search.leaveOut(node, damaged(node, `more than ${needlesMax} names in a listing`))
    }
  }

  async *#candidatesOf(source: ServerNode): AsyncGenerator<Candidate[], void, undefined> {
    const { reachable, pageNamesMax, pageBytesMax } = this.#search
    const page: Candidate[] = []
    let bytes = 0
    for await (const needles of this.#list(source)) {
      const siblings = reachable().filter((node) => node !== source)
      for (const needle of needles) {
        const others = this.#match(needle, source, siblings)
        if (others.length === 0) continue
        bytes += lineBytes + needle.name.length
        page.push({ needle, others })
        if (page.length < pageNamesMax && bytes < pageBytesMax) continue
        yield page.splice(0)
        bytes = 0
      }
    }
    if (page.length > 0 && this.#mayUse(source)) yield page
  }

  /** Marks the needle as handled, and returns the siblings that are to be asked for it. */
  #match(needle: ListedNeedle, source: ServerNode, siblings: readonly ServerNode[]): readonly ServerNode[] {
    const own = this.#sets.get(source.id)
    if (own === undefined && siblings.every(({ id }) => this.#sets.get(id)?.size === 0)) return siblings
    const fingerprint = fingerprintOf(needle)
    // A needle that is absent from the node's own set was written during the comparison.
    if (own !== undefined && own.handle(fingerprint) !== 'pending') return []
    return siblings.filter(({ id }) => (this.#sets.get(id)?.handle(fingerprint) ?? 'absent') === 'absent')
  }

  async #confirm(source: ServerNode, candidates: readonly Candidate[]): Promise<DifferencePage> {
    const { query, reachable, leaveOut } = this.#search
    const present = new Map<string, ReadonlyMap<string, LookedUp>>()
    const lookUp = async (node: ServerNode) => {
      if (this.#selected.empty.has(node.id)) return
      const unlisted = candidates.filter(({ others }) => others.includes(node)).map(({ needle }) => needle)
      present.set(node.id, await lookUpNeedles(query, node, unlisted))
    }
    await Promise.all(
      reachable().map((node) => lookUp(node).catch((error: unknown) => leaveOut(node, error))),
    )
    const nodes = [source, ...reachable().filter((node) => node !== source)]
    const listings = new Map(nodes.map(({ id }) => [id, new Map<string, ListedNeedle>()]))
    const slices = new ThreadSlices()
    for (const { needle, others } of candidates) {
      if (slices.isOver) await slices.next()
      const states = nodes.map((node) =>
        others.includes(node) ? this.#judge(node, needle, present.get(node.id)?.get(needle.name)) : needle,
      )
      if (states.includes('later')) continue
      for (const [at, { id }] of nodes.entries()) {
        const state = states[at]
        if (typeof state === 'object') listings.get(id)?.set(needle.name, state)
      }
    }
    const isUnreadable = (nodeId: string, name: string) => present.get(nodeId)?.get(name) === 'unreadable'
    return { names: candidates.length, listings, isUnreadable }
  }

  /** What the node counts as having. 'later': it has listed a newer needle, so the name is handled in that node's turn. */
  #judge(
    { id }: ServerNode,
    listed: ListedNeedle,
    present: LookedUp | undefined,
  ): ListedNeedle | 'later' | undefined {
    if (present === undefined || present === 'unreadable') return undefined
    const set = this.#sets.get(id)
    if (compareNeedles(present, listed) <= 0) {
      set?.handle(fingerprintOf(present))
      return present
    }
    if (set !== undefined && present.expires === true) {
      if (set.has(fingerprintOf(tombstoneOf(present)))) return 'later'
      // It cannot wait for its node's turn. Once it has expired, it is listed with another fingerprint, and would count as a new write.
      if (present.hasExpired === true || set.handle(fingerprintOf(present)) !== 'absent') return present
    }
    if (set?.has(fingerprintOf(present)) === true) return 'later'
    const isDeleted = present.tombstone || present.hasExpired === true
    // Digests omit old tombstones, so this may be the only chance to apply one.
    const mayBeOmitted =
      isDeleted && msOfVersion(present.version) < (this.#search.query.tombstonesFromMs ?? 0)
    // Any other newer needle is left to its writer and the queue. The node needs nothing.
    return mayBeOmitted ? present : listed
  }

  /** Ends early if the node fails, or cannot be compared any more. */
  async *#list(node: ServerNode): AsyncGenerator<ListedNeedle[], void, undefined> {
    if (!this.#mayUse(node)) return
    try {
      for await (const needles of listNeedles(this.#search.query, node, this.#selected)) {
        yield needles
        if (!this.#mayUse(node)) return
      }
    } catch (error) {
      this.#search.leaveOut(node, error)
    }
  }

  #mayUse(node: ServerNode): boolean {
    const nodes = this.#search.reachable()
    return !this.#search.isStopped() && nodes.length > 1 && nodes.includes(node)
  }

  #countOf({ id }: ServerNode): number {
    const { counts, parts = 1 } = this.#selected
    return Math.max(0, Math.ceil((counts.get(id) ?? 0) / parts))
  }
}
