// Counts what the keys do in this process. A worker passes the counts on to its parent, and the parent to the tree.
import {
  type AclEntry,
  type ClusterSnapshot,
  type ClusterWatch,
  keyIdOf,
  reservedUser,
} from '@backpack/cluster-model'
import type { Secret } from '@backpack/protocol'

/** Each Secret belongs to the snapshots of one core. A verification has only the Secret at hand, so it leaves its mark here. */
const verifiedTokens = new WeakSet<Secret>()
let verifications = 0

export interface KeyCounts {
  /** See keyIdOf(). */
  readonly usedIds: Set<string>
  /** By namespace, and there by key. Null stands for requests without a key. */
  readonly deletions: Map<string, Map<string | null, number>>
}

/** Call it with the result of each check of a signature or a password. Returns that result. */
export function noteVerdict(token: Secret, isVerified: boolean): boolean {
  if (!isVerified) return false
  verifiedTokens.add(token)
  verifications++
  return true
}

/** The keys of all lists, and the limited ones. A key occurs once for each of its lists. */
export function allKeysOf(snapshot: ClusterSnapshot): Pick<AclEntry, 'user' | 'token'>[] {
  const buckets = [...snapshot.buckets.values()]
  const lists = [
    snapshot.adminAccess,
    ...[...buckets, ...snapshot.shards.values()].map(({ access }) => access),
  ]
  return [
    ...lists.map((access) => (typeof access === 'string' ? undefined : access.users)),
    snapshot.metricsKeys,
    ...buckets.map(({ limitedKeys }) => limitedKeys),
  ]
    .flatMap((keys) => [...(keys?.values() ?? [])])
    .filter(({ user }) => user !== '*' && user !== reservedUser)
}

export class KeyMeter {
  readonly #watch: Pick<ClusterWatch, 'snapshot'>
  #counts = noKeyCounts()
  #seen: { readonly snapshot: ClusterSnapshot; readonly verifications: number }

  /** It follows the watch until that is closed. */
  constructor(watch: Pick<ClusterWatch, 'snapshot' | 'onChange'>) {
    this.#watch = watch
    this.#seen = { snapshot: watch.snapshot, verifications }
    // The marks are on the Secrets of one snapshot, and several snapshots can come between two calls of take().
    watch.onChange(() => this.#collectMarks())
  }

  /** For objects that a client has deleted or overwritten. */
  countDeletion(namespace: string, key: string | null, objects = 1): void {
    const byKey = this.#counts.deletions.get(namespace) ?? new Map<string | null, number>()
    this.#counts.deletions.set(namespace, byKey.set(key, (byKey.get(key) ?? 0) + objects))
  }

  /** Returns the counts, and begins again at zero. */
  take(): KeyCounts {
    this.#collectMarks()
    const counts = this.#counts
    this.#counts = noKeyCounts()
    return counts
  }

  add({ usedIds, deletions }: KeyCounts): void {
    for (const id of usedIds) this.#counts.usedIds.add(id)
    for (const [namespace, byKey] of deletions)
      for (const [key, objects] of byKey) this.countDeletion(namespace, key, objects)
  }

  #collectMarks(): void {
    const { snapshot } = this.#watch
    if (verifications !== this.#seen.verifications)
      for (const key of [...new Set([this.#seen.snapshot, snapshot])].flatMap(allKeysOf))
        if (verifiedTokens.delete(key.token)) this.#counts.usedIds.add(keyIdOf(key))
    this.#seen = { snapshot, verifications }
  }
}

function noKeyCounts(): KeyCounts {
  return { usedIds: new Set(), deletions: new Map() }
}
