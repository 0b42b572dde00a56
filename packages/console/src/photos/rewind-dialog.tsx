// Rewinds a folder in two steps: the user chooses a time, and then confirms the plan.
import { ask } from '../components/dialog.js'
import { Field, textIn } from '../components/form.js'
import { notify } from '../components/notices.js'
import { countOf, formatBytes, formatName, formatNumber } from '../format.js'
import { postSearch } from '../server/requests.js'
import type { RewindView } from '../server/responses.js'
import { announceChange } from '../server/object-changes.js'

export function askToRewind(bucket: string, prefix: string): void {
  const title = `Rewind ${formatName(prefix || bucket)}`
  const send = (route: string, toMs: number) => postSearch<RewindView>(route, bucket, { prefix, toMs })

  async function showPlan(form: FormData): Promise<void> {
    const time = new Date(textIn(form, 'time'))
    const plan = await send('rewind-plan', time.getTime())
    const when = time.toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'long' })
    if (plan.restored + plan.reverted === 0)
      throw new Error(
        `There is nothing to bring back from ${when}. ${describeLost(plan)} ${describeNewer(plan)}`.trim(),
      )
    ask(
      title,
      { action: 'Rewind', onSubmit: () => rewind(plan.toMs) },
      <p>
        To {when}: {describeChanges(plan)}, {formatNumber(plan.unchanged)} unchanged. This needs{' '}
        {formatBytes(plan.neededBytes)}. {describeLost(plan)} {describeNewer(plan)}
      </p>,
    )
  }

  async function rewind(toMs: number): Promise<void> {
    const result = await send('rewind', toMs).finally(announceChange)
    const lost = describeLost(result)
    notify(`Rewound: ${describeChanges(result)}. ${lost}`, { isError: lost !== '' })
  }

  const hint =
    'Deleted and overwritten objects return to their state at this time. Objects that were created later stay.'
  ask(
    title,
    { action: 'Show the plan', onSubmit: showPlan },
    <Field label="Time" name="time" type="datetime-local" step={1} hint={hint} required />,
  )
}

function describeChanges({ restored, reverted }: RewindView): string {
  return `${formatNumber(restored)} restored, ${formatNumber(reverted)} reverted`
}

function describeLost({ unknown, unavailable }: RewindView): string {
  const count = unknown + unavailable
  return count === 0 ? '' : `The earlier state of ${countOf(count, 'object')} is unknown or no longer stored.`
}

function describeNewer({ newerDeleted }: RewindView): string {
  if (newerDeleted === 0) return ''
  return `Created and deleted since then: ${countOf(newerDeleted, 'object')}. Restore those from the trash.`
}
