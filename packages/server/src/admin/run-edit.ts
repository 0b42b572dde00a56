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
import { CliError, confirm, printJson, printLine, printNote, showName } from '@backpack/command-line'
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
      const report = await (args.json || args.yes === true
        ? edit(tree, options)
        : askingOwner(edit, tree, options))
      printReport(await withConfirmation(tree, report, options), args)
    }
  })
}

/** Asks before the edit opens anything that the command does not name. A script gets a warning instead. */
async function askingOwner(
  edit: Edit,
  tree: ClusterTree,
  options: EditOptions & { readonly signal: AbortSignal },
): Promise<EditReport> {
  const accepted: string[] = []
  for (;;) {
    try {
      return await edit(tree, { ...options, accepted })
    } catch (error) {
      const questions = questionsOf(error)
      if (questions === undefined) throw error
      if (!(await hasOwnerAccepted(questions, options.signal))) return edit(tree, options)
      accepted.push(...questions)
    }
  }
}

/** Asks on a terminal. False in a script, which must get a warning instead. Throws CliError for a no. */
export async function hasOwnerAccepted(sentences: readonly string[], signal: AbortSignal): Promise<boolean> {
  const answer = await confirm(`${sentences.map(showName).join('.\n')}.\nContinue?`, signal)
  if (answer === false) throw new CliError('Nothing was changed.')
  return answer === true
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
