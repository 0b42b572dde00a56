// `backpack bucket notify`: sets, tests and removes the target of a bucket's events.
import {
  type ClusterTree,
  type EditOptions,
  type EditReport,
  readCluster,
  removeEvents,
  setEvents,
} from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  readAuthorization,
  showName,
  usageError,
} from '@backpack/command-line'
import { type EventTarget, readEventTarget, sendEvent, testMessageOf } from '@backpack/coordinator/core'
import { eventKinds, generateWebhookSecret } from '@backpack/protocol'
import { WebhookError } from '@backpack/store-client'
import { countOf, isWebhookUrl, webhookUrlRule } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import { refuseInDrill } from '../../directory/drill-marker.js'
import { dataDirectoryOf } from '../cluster-options.js'
import { editShape, runEdits } from '../run-edit.js'
import { queryCondition } from '../status/query-condition.js'
import { withServer } from '../with-server.js'
import { dropFailedEvent, showFailedEvents } from './failed-events.js'

const filterSchema = z.string().max(1_024).optional()

const schema = z.object({
  name: z.string(),
  url: z.string().max(2_048).refine(isWebhookUrl, `must be ${webhookUrlRule}`).optional(),
  prefix: filterSchema,
  suffix: filterSchema,
  kind: z.enum(eventKinds).optional(),
  format: z.enum(['s3', 'minio']).optional(),
  newSecret: z.boolean(),
  authorizationFile: pathArgument.optional(),
  failed: z.boolean(),
  drop: z.string().min(1).optional(),
  test: z.boolean(),
  off: z.boolean(),
  force: z.boolean(),
  ...editShape,
})

type Arguments = z.output<typeof schema>

export async function runBucketNotify(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  const { url, test, off, failed, drop } = args
  const sets = (url ?? args.authorizationFile) !== undefined || args.newSecret
  if ([sets, test, off, failed, drop].filter(Boolean).length !== 1)
    throw usageError(
      'Give one of these: a URL, --new-secret, --authorization-file, --test, --failed, --drop or --off.',
    )
  if (args.force && !off) throw usageError('force: only with --off')
  if (url === undefined && (args.prefix ?? args.suffix ?? args.kind ?? args.format) !== undefined)
    throw usageError('prefix, suffix, kind, format: only with a URL')
  if (sets) refuseInDrill(dataDirectoryOf(args), 'sends no events')
  if (sets) return runEdits(args, signal, [await editToSet(url, args)])
  if (off) return runEdits(args, signal, [(tree, options) => switchOff(tree, args, { ...options, signal })])
  if (args.dryRun && test) throw usageError('dry-run: not with --test, which changes nothing')
  return withServer(args, async ({ tree }) => {
    const target = await readEventTarget(tree, args.name)
    if (target === undefined)
      throw new CliError(`There is no bucket ${showName(args.name)} with a target for events.`, {
        advice: '`bucket notify BUCKET URL` sets one.',
      })
    if (test) return sendTest(target, args, signal)
    return (failed ? showFailedEvents : dropFailedEvent)(tree, args, signal)
  })
}

async function editToSet(url: string | undefined, args: Arguments) {
  const { name, prefix = '', suffix = '', kind, format = 's3' } = args
  const parsed = url === undefined ? undefined : new URL(url)
  if (parsed !== undefined && parsed.username + parsed.password !== '')
    throw usageError('url: leave out the user and the password; give the header with --authorization-file')
  const request = {
    name,
    url,
    settings: parsed && { prefix, suffix, format, kinds: kind === undefined ? eventKinds : [kind] },
    authorization: (await readAuthorization(args.authorizationFile))?.reveal(),
    newId: randomBytes(8).toString('hex'),
    newSecret: generateWebhookSecret(),
    replacesSecret: args.newSecret,
  }
  return async (tree: ClusterTree, options: EditOptions): Promise<EditReport & { secret?: string }> => {
    const report = await setEvents(tree, request, options)
    const secret = args.dryRun ? undefined : (await readEventTarget(tree, name))?.secret.reveal()
    return secret === undefined ? report : { ...report, secret, done: [...report.done, `Secret: ${secret}`] }
  }
}

async function switchOff(
  tree: ClusterTree,
  { name, force }: Arguments,
  options: EditOptions & { readonly signal: AbortSignal },
): Promise<EditReport> {
  const snapshot = await readCluster(tree)
  if (snapshot.buckets.get(name)?.events === undefined) return removeEvents(tree, { name }, options)
  const backlog = (await queryCondition(snapshot, options.signal))?.events?.find(
    ({ bucket }) => bucket === name,
  )
  const waiting = backlog?.waiting ?? undefined
  if (waiting === 0 && backlog?.droppedSinceMs === undefined) return removeEvents(tree, { name }, options)
  const loss = waiting === undefined ? 'any undelivered events' : countOf(waiting, 'undelivered event')
  if (!force)
    throw new CliError(
      waiting === undefined
        ? `No running server reports whether bucket ${name} has undelivered events.`
        : `Bucket ${name} has ${loss}.`,
      {
        advice:
          'Nothing was changed. Let the server deliver them, or repeat this with --force to discard them.',
      },
    )
  const report = await removeEvents(tree, { name }, options)
  return { ...report, warnings: [`This discards ${loss}`] }
}

async function sendTest(target: EventTarget, { name, json }: Arguments, signal: AbortSignal): Promise<void> {
  try {
    await sendEvent(target, JSON.stringify(testMessageOf(name)), { signal })
  } catch (error) {
    if (!(error instanceof WebhookError)) throw error
    throw new CliError(`${error.message}.`, {
      advice: 'Check that the receiver is running, has the secret of this bucket, and responds with 2xx.',
    })
  }
  if (json) printJson({ bucket: name, sent: true })
  else printLine('The receiver has accepted a test event.')
}
