// Carries out an edit plan under the edit lock. Each write is a compare-and-set. When another writer was faster, the edit is
// planned again. Every edit passes here, so this is where changes of keys, access and settings enter the audit log, and
// where the owner learns what opens and closes for strangers.
import { ClusterError, detailOf, isClusterError } from '@backpack/protocol'
import { isDiskFull, sleep } from '@backpack/system'
import type { ClusterTree } from '../tree/cluster-tree.js'
import type { ClusterModel, ReadModel } from './read-model.js'
import type { EditPlan, PlannedWrite } from './plans/edit-plan.js'
import { type Actor, processActor } from '../audit/actor.js'
import type { AuditEvent } from '../audit/audit-format.js'
import { withAudit } from '../audit/audit-log.js'
import { describeChanges, isAudited, isShardAcl } from '../audit/describe-changes.js'
import { type AccessChange, describeUnnamed } from '../public-rights.js'
import { accessChangesOf, type Opening } from './access-changes.js'
import { type FindOpenStores, requireClosedStores } from './require-closed-stores.js'
import { takeEditLock } from '../edit-lock.js'
import { migrateUnderLock } from '../migrate-configuration.js'
import { treePaths } from '../znode-paths.js'

/** An attempt fails only when somebody writes without the lock: a tool of 2013 or the publisher of sizes. */
const triesMax = 20
const retryMs = 50
/** These znodes have one format for ever. So a command that only opens the stores of a stopped server migrates nothing. */
const pathOf2013 = /^\/(?:servers-map|shards-map|queue|shard-size-.*)$/

export interface EditOptions {
  /** Makes the plan for the current model, but writes nothing. */
  readonly dryRun?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  /** How long to wait for another admin's edit. Default: 15 s. */
  readonly waitMs?: number | undefined
  /** Who makes the edit, for the audit log. Default: this process, as a user of the library. */
  readonly actor?: Actor | undefined
  /**
   * @internal For a caller that can ask the owner: the warnings that they have accepted. An edit that has another question, or would open
   * anything else without naming it, throws EDIT_REFUSED with `details.questions`. Default: the edit goes ahead, and only warns.
   */
  readonly accepted?: readonly string[] | undefined
  /** @internal With it, an edit is refused if it makes a bucket private while one of its stores answers strangers. */
  readonly findOpenStores?: FindOpenStores | undefined
}

export interface EditReport {
  /** What is true now, in sentences. After a dry run: what would be true. */
  readonly done: readonly string[]
  readonly warnings: readonly string[]
  /** Whether anything was written. For a dry run: whether anything would be. */
  readonly changed: boolean
  /** @internal What opens and closes for strangers. Absent if nothing does. */
  readonly access?: readonly AccessChange[]
}

export interface Edit<Model extends ClusterModel> {
  /** Reads what the plan needs. Called again when another writer was faster. */
  read(tree: ClusterTree): Promise<ReadModel<Model>>
  plan(model: Model): EditPlan
  /** Whether the request asks for this opening. Default: it asks for none. */
  readonly isNamed?: (opening: Opening) => boolean
}

type ReviewedPlan = EditPlan & Pick<EditReport, 'access'>

export type EditFunction<Request> = (
  tree: ClusterTree,
  request: Request,
  options?: EditOptions,
) => Promise<EditReport>

/** The edit that applies `plan` to the model that `read` returns. */
export function editBy<Request, Model extends ClusterModel>(
  plan: (model: Model, request: Request) => EditPlan,
  read: (tree: ClusterTree, request: Request) => Promise<ReadModel<Model>>,
  isNamed: (opening: Opening, request: NoInfer<Request>) => boolean = () => false,
): EditFunction<Request> {
  return (tree, request, options = {}) =>
    applyEdit(
      tree,
      {
        read: () => read(tree, request),
        plan: (model) => plan(model, request),
        isNamed: (opening) => isNamed(opening, request),
      },
      options,
    )
}

/** What the owner must accept before the edit is repeated: see `accepted` in EditOptions. Undefined for any other error. */
export function questionsOf(error: unknown): readonly string[] | undefined {
  return detailOf(error, 'questions') as readonly string[] | undefined
}

/** Throws EDIT_REFUSED, EDIT_LOCKED, PROTOCOL_MISMATCH, MODEL_MISSING, MODEL_INVALID, TREE_AWAY, TREE_CLOSED and the signal's reason. */
export async function applyEdit<Model extends ClusterModel>(
  tree: ClusterTree,
  edit: Edit<Model>,
  options: EditOptions,
): Promise<EditReport> {
  const progress = { attempted: false, written: false }
  try {
    if (options.dryRun === true) {
      const { model } = await edit.read(tree)
      const plan = reviewedPlan(edit, model)
      await requireClosedStores(model, plan, options.findOpenStores)
      return report(plan, false)
    }
    // On a full disk, this process may have failed to release the lock of its last edit. An edit that changes nothing must not wait for it.
    if ((await tree.get(treePaths.editLock))?.ephemeral === 'own') {
      const plan = await edit
        .read(tree)
        .then(({ model }) => edit.plan(model))
        .catch(() => undefined)
      if (plan?.writes.length === 0) return report(plan, false)
    }
    const lock = await takeEditLock(tree, options)
    try {
      return await applyUnderLock(tree, edit, options, progress)
    } finally {
      await lock.release()
    }
  } catch (error) {
    // The lock is a write, too. A server repeats its edits at every start, and must start on a full disk.
    if (isDiskFull(error) && !progress.attempted) {
      const plan = edit.plan((await edit.read(tree)).model)
      if (plan.writes.length === 0) return report(plan, false)
    }
    throw explainUnreachable(error, progress)
  }
}

interface Progress {
  /** Whether a write was sent, even if it failed. */
  attempted: boolean
  written: boolean
}

async function applyUnderLock<Model extends ClusterModel>(
  tree: ClusterTree,
  edit: Edit<Model>,
  { signal, waitMs, accepted, findOpenStores, actor = processActor('library') }: EditOptions,
  progress: Progress,
): Promise<EditReport> {
  for (let tries = 1; ; tries++) {
    signal?.throwIfAborted()
    const read = await edit.read(tree)
    const plan = reviewedPlan(edit, read.model, accepted)
    await requireClosedStores(read.model, plan, findOpenStores)
    // The migration changes versions of znodes, so the edit is planned again.
    const needsFormat = plan.writes.some(({ path }) => !pathOf2013.test(path))
    if (needsFormat && (await migrateUnderLock(tree, { waitMs, signal }))) continue
    const versions = new Map(read.versions)
    const events = await eventsOf(tree, plan.writes)
    const warnings = [...plan.warnings]
    try {
      await withAudit(tree, { actor, events, onWarning: (warning) => warnings.push(warning) }, async () => {
        for (const each of plan.writes) {
          progress.attempted = true
          await write(tree, each, versions)
          progress.written = true
        }
      })
      return report({ ...plan, warnings }, progress.written)
    } catch (error) {
      if (tries >= triesMax || !isLostRace(error)) throw error
      await sleep(Math.random() * retryMs)
    }
  }
}

/** Nobody holds the lock while the owner thinks. So an answer counts only if the plan that is written still has the same question. */
function reviewedPlan<Model extends ClusterModel>(
  edit: Edit<Model>,
  model: Model,
  accepted?: readonly string[],
): ReviewedPlan {
  const plan = edit.plan(model)
  const access = accessChangesOf(model, plan.writes, edit.isNamed)
  const questions = [...describeUnnamed(access), ...(plan.questions ?? [])].filter(
    (each) => accepted?.includes(each) !== true,
  )
  if (accepted !== undefined && questions.length > 0)
    throw new ClusterError('EDIT_REFUSED', questions.join('\n'), { reasons: questions, questions })
  return { ...plan, ...(access.length > 0 && { access }), warnings: [...questions, ...plan.warnings] }
}

/** If a znode has changed since the plan was made, the events are wrong, but then its write fails, too. */
async function eventsOf(tree: ClusterTree, writes: readonly PlannedWrite[]): Promise<AuditEvent[]> {
  const written = new Map(writes.filter(({ path }) => isAudited(path)).map(({ path, data }) => [path, data]))
  if (written.size === 0) return []
  const before = new Map<string, Buffer>()
  const describeWith = async (paths: Iterable<string>) => {
    for (const path of paths) {
      const data = before.get(path) ?? (await tree.get(path))?.data
      if (data !== undefined) before.set(path, data)
    }
    return describeChanges(before, new Map([...before, ...written]))
  }
  const events = await describeWith(written.keys())
  if (!events.some(({ action }) => action.startsWith('key-') || action === 'trash-emptied')) return events
  // A key that enters or leaves these lists may also be in others, and only the buckets tell whose trash it is.
  const shardAcls = ((await tree.children('/')) ?? []).map((name) => `/${name}`).filter(isShardAcl)
  return describeWith([treePaths.adminAcl, treePaths.bucketsMap, ...shardAcls])
}

/** Updates `versions`, because a plan may write a znode twice. */
async function write(
  tree: ClusterTree,
  { path, data }: PlannedWrite,
  versions: Map<string, number | undefined>,
) {
  const version = versions.get(path)
  if (version === undefined) await tree.create(path, data)
  else await tree.set(path, data, version)
  versions.set(path, version === undefined ? 0 : version + 1)
}

function isLostRace(error: unknown): boolean {
  if (!isClusterError(error)) return false
  return ['VERSION_MISMATCH', 'NODE_EXISTS', 'NODE_MISSING'].includes(error.code)
}

function report({ done, warnings, writes, access }: ReviewedPlan, written: boolean): EditReport {
  return { done, warnings, changed: written || writes.length > 0, ...(access && { access }) }
}

/** When the tree becomes unreachable, an admin first wants to know whether anything was changed. The message says it. */
function explainUnreachable(error: unknown, { attempted }: Progress): unknown {
  if (!isClusterError(error) || error.code !== 'TREE_AWAY') return error
  const outcome = attempted
    ? 'the change may be partly applied, but the configuration is valid: run the command again'
    : 'nothing was changed'
  return new ClusterError('TREE_AWAY', `${error.message}; ${outcome}`, { ...error.details, cause: error })
}
