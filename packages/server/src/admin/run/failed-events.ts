// `backpack bucket notify --failed` and `--drop`. Each running coordinator knows of its own attempts.
import {
  type ClusterSnapshot,
  type ClusterTree,
  processActor,
  programFor,
  readCluster,
  withAudit,
} from '@backpack/cluster-model'
import { CliError, formatTable, printJson, printLine, printNote, showName } from '@backpack/command-line'
import { type FailedEvent, failedEventsMax } from '@backpack/coordinator/core'
import { messageOf } from '@backpack/protocol'
import * as z from 'zod'
import { coordinatorUrls } from '../coordinator-urls.js'
import { requestJson } from '../request-json.js'

interface Arguments {
  readonly name: string
  readonly json: boolean
  readonly dryRun: boolean
  readonly drop?: string | undefined
}

const timeoutMs = 15_000

const responseSchema = z.object({
  events: z.array(
    z.object({
      id: z.string(),
      event: z.string(),
      key: z.string().optional(),
      time: z.string(),
      attempts: z.number(),
      error: z.string(),
    }),
  ),
})

export async function showFailedEvents(
  tree: ClusterTree,
  { name, json }: Arguments,
  signal: AbortSignal,
): Promise<void> {
  const snapshot = await readCluster(tree)
  const events = await ask(snapshot, { bucket: name }, signal)
  if (events.length >= failedEventsMax)
    printNote('Warning: More events may have failed than this list can hold.')
  if (json) return printJson({ bucket: name, events })
  if (events.length === 0)
    return printLine(
      `No waiting event of bucket ${name} has failed recently. \`${programFor(snapshot)} status\` shows how many are waiting.`,
    )
  const rows = events.map(({ id, attempts, event, key = '', error }) =>
    [id, String(attempts), event, key, error].map((text) => showName(text)),
  )
  for (const line of formatTable(['id', '>attempts', 'event', 'object', 'last error'], rows)) printLine(line)
  printNote(`To give one up, run \`${programFor(snapshot)} bucket notify ${name} --drop ID\`.`)
}

export async function dropFailedEvent(
  tree: ClusterTree,
  { name: bucket, json, dryRun, drop = '' }: Arguments,
  signal: AbortSignal,
): Promise<void> {
  const snapshot = await readCluster(tree)
  const pick = (events: readonly FailedEvent[]) => {
    const found = events.find(({ id }) => id === drop)
    if (found !== undefined) return found
    throw new CliError(`Bucket ${bucket} has no failed event ${showName(drop)}.`, {
      advice: `It may have been delivered. \`${programFor(snapshot)} bucket notify ${bucket} --failed\` lists the failed events.`,
    })
  }
  const dropped = pick(await ask(snapshot, { bucket }, signal))
  const events = [{ action: 'event-dropped', bucket, details: { id: drop } }]
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  if (!dryRun)
    await withAudit(tree, { actor: processActor('command'), events, onWarning }, async () =>
      pick(await ask(snapshot, { bucket, drop }, signal)),
    )
  if (json) return printJson({ bucket, dryRun, dropped })
  const verb = dryRun ? 'This would drop' : 'Dropped'
  printLine(
    dropped.key === undefined
      ? `${verb} the notice ${dropped.event}.`
      : `${verb} ${dropped.event} of ${showName(dropped.key)}. The receiver gets the notice backpack:EventsDropped instead.`,
  )
}

/** Returns each event once, with the most attempts first. */
async function ask(
  snapshot: ClusterSnapshot,
  body: { readonly bucket: string; readonly drop?: string },
  signal: AbortSignal,
): Promise<FailedEvent[]> {
  const results = await Promise.allSettled(
    coordinatorUrls(snapshot).map((url) =>
      requestJson(responseSchema, {
        url,
        path: '/-/events/failed',
        body,
        signWith: snapshot,
        bucket: body.bucket,
        timeoutMs,
        signal,
      }),
    ),
  )
  signal.throwIfAborted()
  const reasons = results.flatMap((result) =>
    result.status === 'rejected' ? showName(messageOf(result.reason)) : [],
  )
  if (reasons.length === results.length)
    throw new CliError(`The failed events are unknown: ${reasons[0] ?? 'no server is running'}.`, {
      advice: 'Only a running server of this version knows them.',
    })
  for (const reason of reasons) printNote(`Warning: The attempts of one coordinator are unknown: ${reason}.`)
  const events = results
    .flatMap((result) => (result.status === 'fulfilled' ? result.value.events : []))
    .sort((one, other) => one.attempts - other.attempts)
  return [...new Map(events.map((event) => [event.id, event])).values()].sort(
    (one, other) => other.attempts - one.attempts,
  )
}
