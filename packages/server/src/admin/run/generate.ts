// Plans, starts, follows and cancels the generation of variants for stored photos. The server does the work.
import { type ClusterTree, readCluster } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
  usageError,
} from '@backpack/command-line'
import {
  cancelGeneration,
  describeGeneration,
  describePlan,
  type Generation,
  type GenerationPlan,
  generationPlanSchema,
  type GenerationReport,
  type GenerationRequest,
  generationRequestSchema,
  readGeneration,
  startGeneration,
} from '@backpack/coordinator/core'
import { variantArgument } from '@backpack/coordinator/internal'
import { codeOf, messageOf } from '@backpack/protocol'
import { formatCount, sleep } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { commandText, folderText } from '../command-text.js'
import { requireCoordinators } from '../coordinator-urls.js'
import { findBucket, folderArgument } from '../history/find-bucket.js'
import { requestJson } from '../request-json.js'
import { renderGeneration } from '../status/describe-figures.js'
import { withServer } from '../with-server.js'

const incompleteExitCode = 3
const pollMs = 250
/** A plan waits for an image process like a visitor. */
const planMsMax = 180_000
/** A restart, or a change of the leader, takes less. */
const silenceMsMax = 120_000

const schema = z.object({
  folder: folderArgument.optional(),
  variants: z.array(variantArgument).pipe(generationRequestSchema.shape.variants).default([]),
  yes: z.boolean(),
  detach: z.boolean(),
  watch: z.boolean(),
  cancel: z.boolean(),
  json: z.boolean(),
  ...clusterShape,
})

type GenerateArguments = z.output<typeof schema>

const responseSchema = z.union([z.object({ plan: generationPlanSchema }), z.object({ refusal: z.string() })])

export async function runGenerate(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  const { folder, variants, yes, detach, watch, cancel, json } = args
  if (folder !== undefined && (watch || cancel))
    throw usageError('--watch and --cancel take no bucket: a server has one run at a time.')
  if (watch && cancel) throw usageError('Give --watch or --cancel, not both.')
  if (yes && folder === undefined && !cancel)
    throw usageError('Give a bucket, such as: generate photos --yes')
  if (detach && (!yes || cancel)) throw usageError('detach: only with a bucket and --yes')
  return withServer(args, async ({ tree }) => {
    if (folder === undefined) {
      const generation = await (cancel ? cancelGeneration(tree) : readGeneration(tree))
      if (generation !== undefined) {
        const exitCode = report(watch ? await follow(tree, generation, args, signal) : generation, args)
        return cancel ? exitCodes.done : exitCode
      }
      if (json) printJson(null)
      else printLine('No variants are being generated.')
      return exitCodes.done
    }
    const { name: bucket } = await findBucket(tree, folder)
    const plan = await requestPlan(tree, { bucket, prefix: folder.prefix, variants }, signal)
    if (!json) for (const line of describePlan(plan)) printLine(showName(line))
    for (const warning of plan.warnings) printNote(showName(`Warning: ${warning}`))
    if (!yes) {
      const start = commandText(args, ['generate', folderText(bucket, folder.prefix), ...variants, '--yes'])
      if (json) printJson({ dryRun: true, ...plan })
      else printNote(`Nothing was generated. To start, run: ${start}`)
      return exitCodes.done
    }
    const started = await startGeneration(tree, plan).catch((error: unknown) => {
      if (codeOf(error) !== 'COORDINATOR_BUSY') throw error
      throw new CliError(`${messageOf(error)}.`, { advice: describeControls(args) })
    })
    if (!json) printNote(`The server does the work, also without this command. ${describeControls(args)}`)
    return report(detach ? started : await follow(tree, started, args, signal), args)
  })
}

function describeControls(args: GenerateArguments): string {
  const textOf = (option: string) => commandText(args, ['generate', option])
  return `Follow it with \`${textOf('--watch')}\`, or end it with \`${textOf('--cancel')}\`.`
}

/** Only the server knows its presets, watermarks and cores. */
async function requestPlan(
  tree: ClusterTree,
  body: GenerationRequest,
  signal: AbortSignal,
): Promise<GenerationPlan> {
  const snapshot = await readCluster(tree)
  const request = {
    path: '/-/generation/plan',
    body,
    bucket: body.bucket,
    signWith: snapshot,
    timeoutMs: planMsMax,
    signal,
  }
  let problem = ''
  for (const url of requireCoordinators(snapshot, undefined)) {
    const response = await requestJson(responseSchema, { ...request, url }).catch((error: unknown) => {
      signal.throwIfAborted()
      problem = `${url}: ${messageOf(error)}`
    })
    if (response === undefined) continue
    if ('refusal' in response) throw new CliError(showName(`${response.refusal}.`))
    return response.plan
  }
  throw new CliError(`The server made no plan (${problem}).`, {
    advice: 'Check that it is running.',
  })
}

/** Returns the generation at its end. Throws CliError if no server works on it. */
async function follow(
  tree: ClusterTree,
  first: Generation,
  args: GenerateArguments,
  signal: AbortSignal,
): Promise<Generation> {
  using progress = new Progress({ label: 'generating', total: first.objects, enabled: !args.json })
  let shown: Pick<GenerationReport, 'done' | 'reason'> = { done: 0 }
  let generation = first
  let changedAtMs = performance.now()
  while (true) {
    const { done } = describeGeneration(generation, Date.now())
    progress.advance(done - shown.done)
    if (generation.state !== 'running') return generation
    const { reason, savedAtMs } = generation
    if (reason !== undefined && reason !== shown.reason) printNote(showName(reason))
    shown = { done, reason }
    if (performance.now() - changedAtMs > silenceMsMax)
      throw new CliError('No server is working on the run.', {
        advice: `It continues when the server runs. In a cluster, all coordinators need this version. ${describeControls(args)}`,
      })
    await sleep(pollMs, { signal })
    const next = await readGeneration(tree).catch((error: unknown) => {
      if (codeOf(error) !== 'TREE_AWAY') throw error
      return generation
    })
    if (next?.id !== first.id) throw new CliError('The run has ended, and its result is no longer recorded.')
    if (next.savedAtMs !== savedAtMs) changedAtMs = performance.now()
    generation = next
  }
}

/** Returns the exit code. */
function report(generation: Generation, args: GenerateArguments): number {
  const described = describeGeneration(generation, Date.now())
  const { state, counts, failures, notImageNames } = described
  const named = (label: string, count: number, lines: readonly string[]) =>
    count === 0
      ? []
      : [
          `${label}${count > lines.length ? ` (the first ${lines.length} of ${formatCount(count)})` : ''}:`,
          ...lines.map((line) => `  ${line}`),
        ]
  const lines = [
    ...renderGeneration(described, Date.now()),
    ...named('Not images', counts.notImages, notImageNames),
    ...named(
      'Failed',
      counts.failed,
      failures.map(({ name, reason }) => `${name}: ${reason}`),
    ),
    ...(counts.failed > failures.length ? ["The server's log names all that have failed."] : []),
  ]
  if (args.json) printJson(described)
  else for (const line of lines) printLine(showName(line))
  if (state === 'stopped' || state === 'cancelled') return exitCodes.failed
  return state === 'finished' && counts.failed > 0 ? incompleteExitCode : exitCodes.done
}
