// Queries the coordinators for the cluster's problems, so that `status` reports the same as they do.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { alarmSchema, keyOf, type ShownRepair, sortAlarms } from '@backpack/coordinator/core'
import * as z from 'zod'
import { workSchema } from '../../directory/opening-report.js'
import { coordinatorUrls } from '../coordinator-urls.js'
import { type JsonRequest, requestJson } from '../request-json.js'

const path = '/-/cluster'
const timeoutMs = 3_000
const countSchema = z.number().nullable()

/** A newer coordinator can know more codes than this command. */
const shownAlarmSchema = alarmSchema.extend({ code: z.string() })

const repairSchema = z.object({
  phase: z.enum(['comparing', 'copying']),
  done: z.number(),
  total: z.number(),
  restMs: z.number().optional(),
})

const backlogSchema = z.object({
  bucket: z.string(),
  receiver: z.string(),
  waiting: countSchema,
  waitingMax: z.number(),
  droppedSinceMs: z.number().optional(),
  error: z.string().optional(),
})

const shownWorkSchema = workSchema.extend({ kind: z.string() })

const conditionSchema = z.object({
  rolledBack: z
    .array(z.object({ node: z.string(), count: z.number(), names: z.array(z.string()) }))
    .optional(),
  variantRequests: z.object({ hits: z.number(), misses: z.number() }),
  imageProblems: z.array(z.object({ kind: z.string(), message: z.string(), remedy: z.string() })),
  work: z.array(shownWorkSchema).optional(),
  events: z.array(backlogSchema).optional(),
  alarms: z.array(shownAlarmSchema),
  underReplicated: countSchema,
  shards: z.array(
    z.object({ id: z.string(), underReplicated: countSchema, repair: repairSchema.nullable() }),
  ),
})

export type ShownAlarm = z.output<typeof shownAlarmSchema>

export type ShownBacklog = z.output<typeof backlogSchema>

export type ShownWork = z.output<typeof shownWorkSchema>

export interface ShownCondition {
  /** The incomplete writes that stores have recently discarded at a start. Missing if there are none. */
  readonly rolledBack?: z.output<typeof conditionSchema>['rolledBack']
  /** These two are of all coordinators together. */
  readonly variantRequests?: z.output<typeof conditionSchema>['variantRequests']
  readonly imageProblems?: z.output<typeof conditionSchema>['imageProblems']
  readonly work?: readonly ShownWork[] | undefined
  /** One entry for each bucket that sends events. */
  readonly events?: readonly ShownBacklog[] | undefined
  /** The worst first. */
  readonly alarms: readonly ShownAlarm[]
  /** The photos with too few copies. Null if that is unknown. */
  readonly underReplicated: number | null
  /** By shard id. */
  readonly ofShards: ReadonlyMap<string, number | null>
  /** Repairs in progress, by shard id. */
  readonly repairs: ReadonlyMap<string, ShownRepair>
}

type Response = ShownCondition & { readonly url: string }

/** The first response, with the alarms that only other coordinators have. Undefined if no coordinator responds. */
export async function queryCondition(
  snapshot: ClusterSnapshot,
  signal: AbortSignal,
): Promise<ShownCondition | undefined> {
  const responses: Response[] = []
  const urls = coordinatorUrls(snapshot)
  await Promise.allSettled(
    urls.map(async (url) =>
      responses.push(await queryOne({ url, path, signWith: snapshot, timeoutMs, signal }, urls.length > 1)),
    ),
  )
  const [first, ...others] = responses
  if (first === undefined) return undefined
  const alarms = snapshot.setup === 'daemons' ? alarmsOfDaemons(responses) : alarmsOfMembers(first, others)
  const sumOf = (name: 'hits' | 'misses') =>
    responses.reduce((sum, { variantRequests }) => sum + (variantRequests?.[name] ?? 0), 0)
  return {
    ...first,
    alarms: sortAlarms(alarms),
    variantRequests: { hits: sumOf('hits'), misses: sumOf('misses') },
    imageProblems: responses.flatMap(({ imageProblems = [] }) => imageProblems),
  }
}

/** A member knows the alarms of the others, except for those that they have just raised about themselves. */
function alarmsOfMembers(first: Response, others: readonly Response[]): ShownAlarm[] {
  const alarms = [...first.alarms]
  for (const alarm of others.flatMap((each) => each.alarms)) {
    const isSame = ({ code, machine, job }: ShownAlarm) =>
      code === alarm.code && (machine ?? alarm.machine) === alarm.machine && job === alarm.job
    if (alarm.machine !== undefined && !alarms.some(isSame)) alarms.push(alarm)
  }
  return alarms
}

/** Separate coordinators do not know each other's alarms. One that not all of them have names its coordinators. */
function alarmsOfDaemons(responses: readonly Response[]): ShownAlarm[] {
  const all = responses.flatMap(({ url, alarms }) => alarms.map((alarm) => ({ url, alarm })))
  return [...Map.groupBy(all, ({ alarm }) => keyOf(alarm)).values()].flatMap((same) => {
    const urls = new Set(same.map(({ url }) => url))
    const own = same.filter(({ url }) => url === same[0]?.url).map(({ alarm }) => alarm)
    if (urls.size === responses.length) return own
    const where = `On ${[...urls].sort().join(' and ')}: `
    return own.map((alarm) => (alarm.machine ? alarm : { ...alarm, message: where + alarm.message }))
  })
}

async function queryOne(request: JsonRequest, hasOthers: boolean): Promise<Response> {
  const { shards, imageProblems, ...rest } = await requestJson(conditionSchema, request)
  const ofShards = new Map(shards.map((shard) => [shard.id, shard.underReplicated]))
  const repairs = new Map(shards.flatMap(({ id, repair }) => (repair === null ? [] : [[id, repair]])))
  const where = hasOthers ? `On ${request.url}: ` : ''
  const located = imageProblems.map((problem) => ({ ...problem, message: where + problem.message }))
  return { ...rest, url: request.url, ofShards, repairs, imageProblems: located }
}
