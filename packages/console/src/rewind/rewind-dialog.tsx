// Rewinds a folder in two steps: the user chooses a time, and then confirms the plan.
import { ask } from '../components/dialog.js'
import { Field, textIn } from '../components/form.js'
import { notify } from '../components/notices.js'
import { countOf, formatBytes, formatName, formatNumber, formatPrefix } from '../format.js'
import { offerToPublish } from '../selection/access.js'
import { postSearch } from '../server/requests.js'
import type { RewindProposal, RewindView } from '../server/responses.js'
import { announceChange } from '../server/object-changes.js'

export async function askToRewind(bucket: string, prefix: string): Promise<void> {
  const proposal = await postSearch<RewindProposal>('rewind-time', bucket, {}).catch(() => undefined)
  const proposedMs = proposal?.toMs
  // The field has whole seconds, and no time zone. While it is unchanged, it stands for the exact time.
  const proposed = proposedMs === undefined ? undefined : localTimeOf(proposedMs)
  const title = `Rewind ${formatName(prefix === '' ? bucket : formatPrefix(prefix))}`
  const send = (route: string, toMs: number) => postSearch<RewindView>(route, bucket, { prefix, toMs })

  async function showPlan(form: FormData): Promise<void> {
    const chosen = new Date(textIn(form, 'toMs'))
    const time =
      proposedMs !== undefined && localTimeOf(chosen.getTime()) === proposed ? new Date(proposedMs) : chosen
    const plan = await send('rewind-plan', time.getTime())
    const when = time.toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'long' })
    if (plan.restored + plan.reverted === 0)
      throw new Error(
        `There is nothing to bring back from ${when}. ${describeLost(plan)} ${describeNewer(plan)}`.trim(),
      )
    const named = plan.sample.filter(({ outcome }) => outcome === 'restored' || outcome === 'reverted')
    const unnamed = plan.restored + plan.reverted - named.length
    ask(title, { action: 'Rewind', onSubmit: () => rewind(plan.toMs) }, [
      <p>
        To {when}: {describeChanges(plan)}, {formatNumber(plan.unchanged)} unchanged. This needs{' '}
        {formatBytes(plan.neededBytes)}. {describeLost(plan)} {describeNewer(plan)}
      </p>,
      <ul class="names" aria-label="Objects that change" tabIndex={0}>
        {named.map(({ name, outcome }) => (
          <li>
            <bdi>{formatName(name)}</bdi>: {outcome}
          </li>
        ))}
        {unnamed > 0 && <li>and {formatNumber(unnamed)} more</li>}
      </ul>,
      plan.reverted > 0 && (
        <p class="soft">
          A reverted object loses its present content, which stays among its earlier versions.
        </p>
      ),
    ])
  }

  async function rewind(toMs: number): Promise<void> {
    const result = await send('rewind', toMs).finally(announceChange)
    const lost = describeLost(result)
    notify(`Rewound: ${describeChanges(result)}. ${lost}`, { isError: lost !== '' })
    offerToPublish(bucket, result.leftPrivate ?? [], result.keptPrivate)
  }

  const hint =
    'Deleted and overwritten objects return to their state at this time. Objects that were created later stay.' +
    (proposed === undefined ? '' : ' The proposed time is the last moment before a mass deletion.')
  ask(
    title,
    { action: 'Show the plan', onSubmit: showPlan },
    <Field
      label="Time"
      name="toMs"
      type="datetime-local"
      step={1}
      defaultValue={proposed}
      hint={hint}
      required
    />,
  )
}

function localTimeOf(timeMs: number): string {
  return new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19)
}

function describeChanges({ restored, reverted }: RewindView): string {
  return `${formatNumber(restored)} restored, ${formatNumber(reverted)} reverted`
}

function describeLost({ unknown, unavailable, lacksOrigin, keptPrivate }: RewindView): string {
  const count = unknown + unavailable
  const lost =
    count === 0 ? '' : `The earlier state of ${countOf(count, 'object')} is unknown or no longer stored.`
  const unfetched =
    'Objects that were deleted or overwritten before they were fetched are only in the former origin.'
  const withheld =
    keptPrivate && `This leaves ${countOf(keptPrivate, 'public or formerly public object')} private.`
  return [lost, lacksOrigin && unfetched, withheld].filter(Boolean).join(' ')
}

function describeNewer({ newerDeleted }: RewindView): string {
  if (newerDeleted === 0) return ''
  return `Created and deleted since then: ${countOf(newerDeleted, 'object')}. Restore those from the trash.`
}
