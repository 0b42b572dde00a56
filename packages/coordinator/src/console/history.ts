// The access to a bucket's history, and its rewind. A removed bucket is unknown here, even to admins: only the command brings one back.
import { parseArguments } from '@backpack/command-line'
import type { LeftPrivate, RewindProposal, RewindView } from '@backpack/console'
import { massDeletionCodec, type NamedBucket, readIfValid, treePaths } from '@backpack/cluster-model'
import { ProgressDeadline } from '@backpack/system'
import * as z from 'zod'
import { verifiedIn } from '../api/auth/bucket-rights.js'
import { clientActor } from '../api/auth/client-actor.js'
import { ApiError } from '../api/common/api-error.js'
import {
  auditedRewind,
  type Core,
  type CoreBucket,
  type RewindOptions,
  type RewindReport,
} from '../core/index.js'
import { allowedBucket, type ConsoleCall } from './call.js'

/** Each call may read very many changes, and a rewind keeps them from dropping trash. */
const callsAtOnceMax = 4
const stalledMsMax = 15 * 60_000
const leftPrivateMax = 1_000
const clientCheckMs = 250

const runningCalls = new WeakMap<Core, Set<string>>()

const prefix = z.string().max(1_024).default('')
const pastMs = z
  .int()
  .min(0, 'must be after 1970')
  .refine((timeMs) => timeMs <= Date.now(), 'is in the future')

const rewindSchema = z.strictObject({
  prefix,
  toMs: pastMs,
  deleteNewer: z.boolean().default(false),
  restoreNewer: z.boolean().default(false),
  includeUncertain: z.boolean().default(false),
})

/** The time that undoes the bucket's mass deletion, while that is an alarm. */
export async function proposeRewind(call: ConsoleCall): Promise<RewindProposal> {
  const { namespace } = allowedHistory(call, z.strictObject({})).bucket.model()
  const record = await readIfValid(
    call.core.tree,
    `${treePaths.massDeletions}/${namespace}`,
    massDeletionCodec,
  )
  return { toMs: record?.found?.toMs }
}

export function planRewind(call: ConsoleCall): Promise<RewindView> {
  return withHistory(call, rewindSchema, async (bucket, options) =>
    viewOf(options, await bucket.planRewind(await inVersionTime(call, options))),
  )
}

export function rewind(call: ConsoleCall): Promise<RewindView> {
  const { tree, log } = call.core
  return withHistory(call, rewindSchema, async (bucket, options) => {
    const onWarning = (warning: string) => log.warn({ bucket: bucket.name }, warning)
    const author = { actor: clientActor('console', call), onWarning }
    const { leftPrivate, onLeftPrivate } = collectLeftPrivate()
    const report = await auditedRewind(tree, bucket, author, {
      ...(await inVersionTime(call, options)),
      onLeftPrivate,
    })
    return { ...viewOf(options, report), ...(leftPrivate.length > 0 && { leftPrivate }) }
  })
}

/** Keeps the first objects that a rewind leaves private. */
export function collectLeftPrivate(): Pick<RewindOptions, 'onLeftPrivate'> & { leftPrivate: LeftPrivate[] } {
  const leftPrivate: LeftPrivate[] = []
  return {
    leftPrivate,
    onLeftPrivate({ name, ...rest }) {
      if (leftPrivate.length < leftPrivateMax) leftPrivate.push({ key: name, ...rest })
    },
  }
}

/** Where anybody may list or upload, strangers must not see or bring back what the owner has deleted, or make the stores search. */
export function isStranger({ signature }: ConsoleCall, access: NamedBucket['access']): boolean {
  return access !== 'open' && verifiedIn(access, signature) === undefined
}

/** Checks the access and the body. */
export function allowedHistory<Options>(
  call: ConsoleCall,
  schema: z.ZodType<Options>,
  right: 'list' | 'write' = 'write',
): { bucket: CoreBucket; options: Options } {
  const { name, access } = allowedBucket(call, right)
  if (isStranger(call, access))
    throw new ApiError(
      'AccessDenied',
      `This requires a key that may ${right === 'list' ? 'read' : 'write to'} bucket ${name}`,
    )
  return { bucket: call.core.bucket(name), options: parseArguments(schema, call.body) }
}

/** Like allowedHistory(), and runs `work` until the client leaves or it stops making progress. A bucket has one call of each `kind` at a time. */
export async function withHistory<Options extends object, Result>(
  call: ConsoleCall,
  schema: z.ZodType<Options>,
  work: (bucket: CoreBucket, options: Options & { signal: AbortSignal }) => Promise<Result>,
  kind: 'searches' | 'previews' | 'uploads' = 'searches',
): Promise<Result> {
  // The latest uploads are current objects, which a listing shows too.
  const { bucket, options } = allowedHistory(call, schema, kind === 'uploads' ? 'list' : 'write')
  const name = `${kind} ${bucket.name}`
  const running = runningCalls.get(call.core) ?? new Set()
  if (running.has(name) || running.size >= callsAtOnceMax)
    throw new ApiError('SlowDown', 'Another search of the trash or rewind is running: try again later')
  runningCalls.set(call.core, running.add(name))
  const controller = new AbortController()
  using deadline = new ProgressDeadline(stalledMsMax).follow(controller.signal)
  const check = async () => {
    if (!deadline.isOver && (await call.request.requester?.hasLeft()) !== true) return
    controller.abort(
      new ApiError(
        'ServiceUnavailable',
        'This makes no progress: repeat it, or use the command `backpack rewind`',
      ),
    )
  }
  const timer = setInterval(() => void check(), clientCheckMs)
  try {
    return await work(bucket, { ...options, signal: controller.signal })
  } finally {
    clearInterval(timer)
    running.delete(name)
  }
}

/** Only administrators learn about shards and their space. */
function viewOf(
  { toMs }: RewindOptions,
  { shards: _, availableBytes: __, ...view }: RewindReport,
): RewindView {
  return { ...view, toMs }
}

async function inVersionTime({ core }: ConsoleCall, options: RewindOptions): Promise<RewindOptions> {
  return { ...options, toMs: (await core.versionTimes()).versionMsAt(options.toMs) }
}
