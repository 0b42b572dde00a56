// The plan and the result of a rewind, as text. Pure, except for the time zone.
import { showName } from '@backpack/command-line'
import type { RewindReport } from '@backpack/coordinator/core'
import { countOf, formatBytes, formatCount, formatLocalTime } from '@backpack/system'

const namesMax = 3

const meanings = {
  restored: 'deleted, lost or damaged since then',
  reverted: 'overwritten or tagged since then',
  unchanged: 'the same as then',
  unknown: 'changed, but the history is incomplete; left alone',
  newer: 'created since then; kept, unless you pass --delete-newer',
  deleted: 'created since then, or their deletion was lost',
  unavailable: 'the earlier version is damaged or no longer stored; left alone',
  skipped: 'written during the rewind; left alone',
}

const withoutOrigin =
  'The bucket was moving in at that time, and its origin has been removed. Objects that were deleted or overwritten before they were fetched cannot be brought back: they count as unavailable or newer, or not at all. If you still have the old files, upload those objects.'

type Outcome = keyof typeof meanings

const alwaysShown: readonly Outcome[] = ['restored', 'reverted', 'unchanged', 'unknown']

export function renderPlan(folder: string, plan: RewindReport): string[] {
  const { toMs, neededBytes, availableBytes } = plan
  const { timeZone = 'UTC' } = Intl.DateTimeFormat().resolvedOptions() as { timeZone?: string }
  return [
    `Plan to rewind ${showName(folder)} to ${formatLocalTime(toMs)} (time zone ${timeZone}):`,
    ...renderCounts(plan),
    ...describeNewerDeleted(plan),
    ...describeKeptPrivate(plan),
    ...(plan.lacksOrigin ? [withoutOrigin] : []),
    `Space needed: ${formatBytes(neededBytes)}, of ${formatBytes(availableBytes)} available.`,
    ...(plan.unknown === 0 ? [] : [describeUnknown(plan)]),
  ]
}

/** `Rewound photos: 90 restored, 1 skipped.`, and the details if objects were left alone. */
export function renderResult(folder: string, result: RewindReport): string[] {
  const outcomes = outcomesOf(result).filter((outcome) => result[outcome] > 0 || outcome === 'restored')
  const counts = outcomes.map((outcome) => `${formatCount(result[outcome])} ${outcome}`)
  const summary = `Rewound ${showName(folder)}: ${counts.join(', ')}.`
  const details = result.unavailable + result.skipped === 0 ? [] : renderCounts(result)
  return [summary, ...details, ...describeNewerDeleted(result)]
}

function describeNewerDeleted({ newerDeleted }: RewindReport): string[] {
  if (newerDeleted === 0) return []
  return [
    `Created and deleted since then: ${countOf(newerDeleted, 'object')}. To restore those too, add --restore-newer.`,
  ]
}

function outcomesOf(report: RewindReport): Outcome[] {
  return (Object.keys(meanings) as Outcome[]).filter(
    (outcome) => report[outcome] > 0 || alwaysShown.includes(outcome),
  )
}

function renderCounts(report: RewindReport): string[] {
  const outcomes = outcomesOf(report)
  const width = Math.max(...outcomes.map((outcome) => formatCount(report[outcome]).length))
  return outcomes.flatMap((outcome) => {
    const names = report.sample.filter((each) => each.outcome === outcome).slice(0, namesMax)
    const more = names.length > 0 && report[outcome] > names.length ? ['…'] : []
    return [
      `  ${formatCount(report[outcome]).padStart(width)} ${outcome.padEnd(11)}  ${meanings[outcome]}`,
      ...[...names.map(({ name }) => showName(name)), ...more].map(
        (name) => `${' '.repeat(width + 18)}${name}`,
      ),
    ]
  })
}

function describeUnknown({ completeSinceMs }: RewindReport): string {
  const state =
    completeSinceMs === undefined
      ? 'The history is incomplete: check with `status` that all stores respond'
      : `The history is complete only since ${formatLocalTime(completeSinceMs)}`
  return `${state}. --include-uncertain restores the newest surviving version from before the chosen time.`
}

function describeKeptPrivate({ keptPrivate }: RewindReport): string[] {
  if (keptPrivate === undefined) return []
  return [
    `${countOf(keptPrivate, 'public or formerly public object')} will be private, and no later rewind undoes that.`,
    'An object stays public only if it was public then, its latest version is public, and its content is known not to have been withdrawn. If a disk is missing, bring it back first.',
  ]
}
