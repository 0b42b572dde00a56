// Decides which local stores of a shard are backed up. Pure.
import type { Backlog, PendingTask } from './read-backlog.js'

/** Disks compact at different times, so their histories always differ a little. */
const historyToleranceMs = 3_600_000

export interface NodeState {
  readonly id: string
  /** A directory, or the URL of a replica. */
  readonly place: string
  /** The host of the other member that has it. */
  readonly machine?: string | undefined
  readonly uuid: string | undefined
  /** Why it cannot be read here: it is a replica, or its disk is missing. */
  readonly unavailable: string | undefined
  /** 'compared': a repair has found it complete. 'behind': it was emptied, or came from a backup. */
  readonly lineage: 'compared' | 'new' | 'behind'
  readonly isLeaving: boolean
  /** Only on a member: it may lack changes for which the queue has no task. */
  readonly mayLack?: boolean | undefined
  /** Why the record of current copies does not have it as current. */
  readonly lag?: string | undefined
  /** It may have writes that the current stores lack. */
  readonly isUnmerged?: boolean | undefined
  /** It is current because the owner has said so. */
  readonly isPromoted?: boolean | undefined
  /** Its history is no older than this, even if it is complete from the start. */
  readonly createdAtMs?: number | undefined
  /** Since when its history is complete without the other nodes. Undefined if it cannot tell. */
  readonly historySinceMs?: number | undefined
}

export interface Choice {
  readonly stores: readonly NodeState[]
  /** Why these stores may lack something that was acknowledged. */
  readonly gap: string | undefined
  /** False if waiting for the replicator could give a smaller or more complete backup. */
  readonly isBest: boolean
  /** A preferred store lacks only queued changes, so waiting for them would avoid copying another store. */
  readonly isPreferredCatchingUp?: boolean
}

export interface Preferences {
  /** UUIDs of the stores that the backup has already. */
  readonly preferred: ReadonlySet<string | undefined>
  /** UUIDs of the stores in which this run has found problems. */
  readonly suspect: ReadonlySet<string | undefined>
}

/** Why the record of current copies says that the chosen stores may lack acknowledged writes. */
export function lagsOf({
  nodes,
  stores,
}: { readonly nodes: readonly NodeState[] } & Pick<Choice, 'stores'>): string[] {
  const hasCurrent = stores.some(({ lag }) => lag === undefined)
  const isChosen = (node: NodeState) => stores.some(({ id }) => id === node.id)
  return nodes.flatMap((node) => (node.isUnmerged || (!hasCurrent && isChosen(node)) ? (node.lag ?? []) : []))
}

/** One complete store is enough. Without one, all available stores are taken, and a restore merges them. */
export function chooseStores(
  nodes: readonly NodeState[],
  { tasks, needRepair }: Backlog,
  { preferred, suspect }: Preferences,
): Choice {
  const available = nodes.filter(({ unavailable }) => unavailable === undefined)
  if (nodes.length === 1) return { stores: available, gap: undefined, isBest: true }
  const tasksOf = ({ id }: NodeState) => [...tasks.values()].filter(({ to }) => to === id)
  const isTracked = ({ id, lineage, isLeaving, mayLack }: NodeState) =>
    lineage === 'compared' && !isLeaving && !mayLack && !needRepair.has(id)
  const complete = available.filter(
    (node) => isTracked(node) && node.lag === undefined && tasksOf(node).length === 0,
  )
  const sound = complete.filter(({ uuid }) => !suspect.has(uuid))
  // A disk that was refilled has every photo, but no trash. Changing to another disk would copy everything again.
  const sinceMs = ({ createdAtMs = 0, historySinceMs = Number.MAX_SAFE_INTEGER }: NodeState) =>
    Math.max(createdAtMs, historySinceMs)
  const longEnoughMs = Math.min(...sound.map(sinceMs)) + historyToleranceMs
  const best =
    sound.find(({ uuid }) => preferred.has(uuid)) ?? sound.find((node) => sinceMs(node) <= longEnoughMs)
  const isDraining = nodes.some(({ isLeaving }) => isLeaving)
  const lacksOnlyTasks = (node: NodeState) =>
    preferred.has(node.uuid) && isTracked(node) && !suspect.has(node.uuid)
  const choiceOf = (stores: readonly NodeState[], isBest: boolean): Choice => ({
    stores,
    gap: undefined,
    isBest,
    isPreferredCatchingUp:
      !isDraining && stores.some(({ uuid }) => !preferred.has(uuid)) && available.some(lacksOnlyTasks),
  })
  if (best !== undefined && !isDraining) return choiceOf([best], true)

  const others = nodes.filter((node) => !available.includes(node))
  // Until the first comparison, the first node is the one that had the photos before the others were added.
  const isOriginal = (node: NodeState) =>
    node === nodes[0] &&
    !node.mayLack &&
    !needRepair.has(node.id) &&
    nodes.every(({ lineage }) => lineage === 'new')
  const isLocalTask = ({ from }: PendingTask) => available.some(({ id }) => from.includes(id))
  const isCovered =
    others.length === 0 ||
    available.some((node) => (isTracked(node) || isOriginal(node)) && tasksOf(node).every(isLocalTask))
  if (isCovered) return choiceOf(available, available.length === 1 || isDraining)
  const lags = available.map((node) => {
    const count = isTracked(node) || isOriginal(node) ? tasksOf(node).length : undefined
    return count === undefined
      ? `${node.place} has not been compared with the other copies`
      : `${node.place} lacks ${count} queued ${count === 1 ? 'change' : 'changes'}`
  })
  const gap = [...lags, ...others.map(({ place, unavailable }) => `${place} ${unavailable}`)].join('; ')
  return { stores: available, gap, isBest: false }
}
