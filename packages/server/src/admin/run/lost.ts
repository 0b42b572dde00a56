// Lists the photos that have no intact copy, and reverts or deletes them.
import { type ClusterSnapshot, nameOfStore, processActor, withAudit } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printJson,
  printLines,
  printNote,
  showName,
  usageError,
} from '@backpack/command-line'
import type { Core, LostOutcome, LostReport } from '@backpack/coordinator/core'
import { msOfVersion } from '@backpack/protocol'
import { countOf, formatCount, formatTime } from '@backpack/system'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { commandText } from '../command-text.js'
import { describeLeftPrivate } from '../history/left-private.js'
import { withServer } from '../with-server.js'

const lossesRemainExitCode = 3

const schema = z.object({
  photos: z.string().min(1, 'must not be empty').optional(),
  earlier: z.boolean(),
  delete: z.boolean(),
  yes: z.boolean(),
  json: z.boolean(),
  ...coreShape,
})

type LostArguments = z.output<typeof schema> & { readonly action: 'earlier' | 'delete' | undefined }

export function runLost(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  if (args.earlier && args.delete) throw usageError('Give --earlier or --delete, not both.')
  const action = (['earlier', 'delete'] as const).find((option) => args[option])
  if (args.yes && action === undefined) throw usageError('yes: only with --earlier or --delete')
  return withServer(args, async (server) => resolve(await server.core(), { ...args, action }, signal), {
    signal,
  })
}

async function resolve(core: Core, args: LostArguments, signal: AbortSignal): Promise<number> {
  const { photos: address, action, yes, json } = args
  const bucket = address && bucketIn(core.snapshot(), address)
  const event = {
    action: 'losses-resolved',
    ...(bucket && { bucket }),
    details: { photos: address, choice: action },
  }
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  const work = async () => {
    const report = await core.resolveLost({ address, action, dryRun: !yes, signal })
    const dryRun = !yes || report.unchecked.length > 0
    if (json) printJson({ dryRun, ...report })
    else await printLines(render(args, report, dryRun), signal)
    requireChecked(core.snapshot(), report)
    return report
  }
  const audited = { actor: processActor('command'), onWarning, events: yes ? [event] : [] }
  const report = await withAudit(core.tree, audited, work, countOutcomes)
  const left = yes ? (countOutcomes(report).unavailable ?? 0) : report.photos.length + report.leftovers
  if (left === 0) return exitCodes.done
  if (!json) for (const line of advise(args, report, core.snapshot())) printNote(line)
  return lossesRemainExitCode
}

/** Undefined for an address in a shard. A mistyped name must not look like a bucket without losses, so it throws. */
function bucketIn({ buckets, shards }: ClusterSnapshot, address: string): string | undefined {
  const [id = ''] = address.split(/[:/]/)
  const isShard = address[id.length] === ':'
  if (!(isShard ? shards : buckets).has(id))
    throw new CliError(`There is no ${isShard ? 'shard' : 'bucket'} ${showName(id)}.`)
  return isShard ? undefined : id
}

function requireChecked(model: ClusterSnapshot, { unchecked }: LostReport): void {
  if (unchecked.length === 0) return
  const stores = showName(unchecked.map((id) => nameOfStore(model, 'store', id)).join(', '))
  throw new CliError(
    `Not checked: ${stores}. There may be intact copies or further losses, so nothing was changed.`,
    {
      advice: 'Bring those stores back, or replace them.',
    },
  )
}

function countOutcomes({ photos }: LostReport): Partial<Record<LostOutcome, number>> {
  const counts: Partial<Record<LostOutcome, number>> = {}
  for (const { outcome } of photos) counts[outcome] = (counts[outcome] ?? 0) + 1
  return counts
}

async function* render(args: LostArguments, report: LostReport, dryRun: boolean): AsyncGenerator<string> {
  const { photos, leftovers, leftPrivate = [] } = report
  const { lost: _, ...counts } = countOutcomes(report)
  for (const { outcome, version, address } of photos)
    yield `${outcome.padEnd(11)}  ${formatTime(msOfVersion(version))}  ${showName(address)}`
  const results = Object.entries(counts).map(([outcome, count]) => `${formatCount(count)} ${outcome}`)
  yield `Found ${countOf(photos.length, 'lost photo')}.`
  if (results.length > 0) yield `${dryRun ? 'Plan' : 'Result'}: ${results.join(', ')}.`
  if (leftovers > 0)
    yield `${dryRun ? 'Found' : 'Removed'} ${countOf(leftovers, 'other lost record')}, such as parts of uploads.`
  for (const bucket of new Set(leftPrivate.map((each) => each.bucket))) {
    const own = leftPrivate.filter((each) => each.bucket === bucket)
    yield* describeLeftPrivate(args, own, { bucket, dryRun })
  }
}

function advise(args: LostArguments, { photos }: LostReport, { buckets }: ClusterSnapshot): string[] {
  const lost = (...options: string[]) =>
    commandText(args, ['lost', ...(args.photos === undefined ? [] : [args.photos]), ...options])
  if (args.action !== undefined && !args.yes)
    return [`Nothing was changed. To proceed, run: ${lost(`--${args.action}`, '--yes')}`]
  const giveUp = `To give them up: ${lost('--delete')}`
  if (photos.length === 0) return [giveUp]
  const restore = [...buckets.values()]
    .filter(({ name, origin }) => origin !== undefined && photos.some(({ bucket }) => bucket === name))
    .map(
      ({ name }) =>
        `To copy those from the origin again, and replace its other conflicts: ${commandText(args, ['bucket', 'origin', name, '--replace-conflicts'])}`,
    )
    .concat(
      `To restore them from a backup: ${commandText(args, ['rewind', 'BUCKET', '--to', 'now', '--from-backup', 'TARGET'])}`,
    )
  return args.yes
    ? ['The unavailable photos have no earlier version, and are still lost.', ...restore, giveUp]
    : [...restore, `To serve their earlier versions: ${lost('--earlier')}`, giveUp]
}
