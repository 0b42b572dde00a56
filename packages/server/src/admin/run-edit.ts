// What all commands that change the model have in common.
import {
  type ClusterTree,
  confirmEdits,
  describeAccessChanges,
  type EditOptions,
  type EditReport,
  processActor,
  questionsOf,
} from '@backpack/cluster-model'
import {
  type ConsentArguments,
  printJson,
  printLine,
  printNote,
  requireConsent,
  showName,
} from '@backpack/command-line'
import { findOpenStores } from '@backpack/store-client'
import * as z from 'zod'
import { type ClusterArguments, clusterShape } from './cluster-options.js'
import { withServer } from './with-server.js'

/** To be spread into the schema of every command that changes the model. */
export const editShape = {
  ...clusterShape,
  dryRun: z.boolean(),
  json: z.boolean(),
  yes: z.boolean().optional(),
}

interface EditArguments extends ClusterArguments {
  readonly dryRun: boolean
  readonly json: boolean
  readonly yes?: boolean | undefined
}

type Edit = (tree: ClusterTree, options: EditOptions) => Promise<EditReport>

/** Runs the edits in order and reports each one. Stops at the first edit that is refused. */
export async function runEdits(
  args: EditArguments,
  signal: AbortSignal,
  edits: readonly Edit[],
): Promise<void> {
  const { dryRun } = args
  await withServer(args, async ({ tree }) => {
    for (const edit of edits) {
      const options = { dryRun, signal, actor: processActor('command') }
      const report = await askingOwner(args, options, (asking) => edit(tree, asking))
      printReport(await withConfirmation(tree, report, options), args)
    }
  })
}

/** Asks before the edit does what its plan has a question about, such as opening what the command does not name. */
export async function askingOwner(
  args: ConsentArguments,
  options: EditOptions & { readonly signal: AbortSignal },
  edit: (options: EditOptions) => Promise<EditReport>,
): Promise<EditReport> {
  const checked = { ...options, findOpenStores }
  if (args.yes === true) return edit(checked)
  const accepted: string[] = []
  for (;;) {
    try {
      return await edit({ ...checked, accepted })
    } catch (error) {
      const questions = questionsOf(error)
      if (questions === undefined) throw error
      await requireConsent(questions, args, options.signal)
      accepted.push(...questions)
    }
  }
}

/** Waits until the running daemons use the edit, so that the user's next request sees it. Adds a warning for each that does not. */
export async function withConfirmation(
  tree: ClusterTree,
  report: EditReport,
  { dryRun, signal }: EditOptions,
): Promise<EditReport> {
  if (dryRun === true) return report
  return { ...report, warnings: [...report.warnings, ...(await confirmEdits(tree, { signal }))] }
}

export function printReport(
  report: EditReport,
  { dryRun, json }: Pick<EditArguments, 'dryRun' | 'json'>,
): void {
  if (json) return printJson({ dryRun, ...report })
  const { done, warnings, changed } = report
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
  if (dryRun)
    printNote(
      changed ? 'Dry run: nothing was changed. The result would be:' : 'Dry run: there is nothing to change.',
    )
  for (const line of done) printLine(line)
  for (const line of describeAccessChanges(report.access)) printLine(showName(line))
}
