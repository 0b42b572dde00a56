// The trash of a bucket, and its rewind. A removed bucket is unknown here, even to admins: only the command brings one back.
import { parseArguments } from '@backpack/command-line'
import type { RewindView, TrashPage } from '@backpack/console'
import * as z from 'zod'
import { verifiedIn } from '../api/auth/bucket-rights.js'
import { clientActor } from '../api/auth/client-actor.js'
import { ApiError } from '../api/common/api-error.js'
import type { Core, CoreBucket, RewindReport } from '../core/index.js'
import { auditedRewind } from '../settings/audited-rewind.js'
import { allowedBucket, type ConsoleCall } from './call.js'

const entriesMax = 1_000
/** Each call makes the stores scan their indexes, and a rewind keeps them from dropping trash. */
const bucketsAtOnceMax = 4
const callMsMax = 15 * 60_000
const clientCheckMs = 250

/** The buckets for which a call is running. */
const busyBuckets = new WeakMap<Core, Set<string>>()

const prefix = z.string().max(1_024).default('')
const pastMs = z
  .int()
  .min(0)
  .refine((timeMs) => timeMs <= Date.now(), 'is in the future')

const trashSchema = z.strictObject({ prefix, sinceMs: pastMs.optional() })
const rewindSchema = z.strictObject({
  prefix,
  toMs: pastMs,
  deleteNewer: z.boolean().default(false),
  includeUncertain: z.boolean().default(false),
})

export function listTrash(call: ConsoleCall): Promise<TrashPage> {
  return withHistory(call, trashSchema, async (bucket, options) => {
    const entries = []
    for await (const entry of await bucket.listTrash(options)) {
      if (entries.length === entriesMax) return { entries, isTruncated: true }
      entries.push(entry)
    }
    return { entries, isTruncated: false }
  })
}

export function planRewind(call: ConsoleCall): Promise<RewindView> {
  return withHistory(call, rewindSchema, async (bucket, options) => viewOf(await bucket.planRewind(options)))
}

export function rewind(call: ConsoleCall): Promise<RewindView> {
  const { tree, log } = call.core
  return withHistory(call, rewindSchema, async (bucket, options) => {
    const onWarning = (warning: string) => log.warn({ bucket: bucket.name }, warning)
    return viewOf(
      await auditedRewind(tree, bucket, { actor: clientActor('console', call), onWarning }, options),
    )
  })
}

/** Checks the access and the body, and runs `work` until the client leaves or the time is up. */
async function withHistory<Options extends object, Result>(
  call: ConsoleCall,
  schema: z.ZodType<Options>,
  work: (bucket: CoreBucket, options: Options & { signal: AbortSignal }) => Promise<Result>,
): Promise<Result> {
  const { name, access } = allowedBucket(call, 'write')
  // Where anybody may upload, strangers must not see or bring back what the owner has deleted.
  if (access !== 'open' && verifiedIn(access, call.signature) === undefined)
    throw new ApiError('AccessDenied', `This requires a key that may write to bucket ${name}`)
  const options = parseArguments(schema, call.body)
  const busy = busyBuckets.get(call.core) ?? new Set()
  if (busy.has(name) || busy.size >= bucketsAtOnceMax)
    throw new ApiError('SlowDown', 'Another search of the trash or rewind is running: try again later')
  busyBuckets.set(call.core, busy.add(name))
  const controller = new AbortController()
  const untilMs = performance.now() + callMsMax
  const check = async () => {
    if (performance.now() < untilMs && (await call.request.requester?.hasLeft()) !== true) return
    controller.abort(
      new ApiError(
        'ServiceUnavailable',
        'This takes too long: repeat it, or use the command `backpack rewind`',
      ),
    )
  }
  const timer = setInterval(() => void check(), clientCheckMs)
  try {
    return await work(call.core.bucket(name), { ...options, signal: controller.signal })
  } finally {
    clearInterval(timer)
    busy.delete(name)
  }
}

/** Only administrators learn about shards and their space. */
function viewOf({ shards: _, availableBytes: __, ...view }: RewindReport): RewindView {
  return view
}
