// The earlier versions of an object. The stores have to search for them, so that waits until the user asks.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Button, Failure } from '../components/layout.js'
import { formatBytes, formatTime, messageOf } from '../format.js'
import { useLoad } from '../hooks.js'
import { offerToPublish } from '../selection/access.js'
import { announceChange } from '../server/object-changes.js'
import { postSearch } from '../server/requests.js'
import type { EarlierVersion, LeftPrivate, Versions } from '../server/responses.js'
import { Preview } from './preview.js'

interface Props {
  readonly bucket: string
  readonly name: string
  readonly onRestored: () => void
}

const shownMax = 20

export function EarlierVersions(props: Props): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Earlier versions</summary>
      {isOpen && <List {...props} />}
    </details>
  )
}

function List({ bucket, name, onRestored }: Props): VNode {
  const { value, error, reload } = useLoad((signal) =>
    postSearch<Versions>('versions', bucket, { name }, signal),
  )
  const [state, setState] = useState<{ isBusy?: true; failure?: string }>({})
  const [shown, setShown] = useState(shownMax)
  if (value === undefined)
    return error ? <Failure message={error} onRetry={reload} /> : <p class="soft">Searching …</p>
  const { current, earlier } = value
  function restore({ version, replacedAtMs }: EarlierVersion): void {
    setState({ isBusy: true })
    postSearch<LeftPrivate[]>('restore-version', bucket, { name, version, replacedAtMs, current }).then(
      (left) => [announceChange(), onRestored(), offerToPublish(bucket, left)],
      (thrown: unknown) => [setState({ failure: messageOf(thrown) }), reload()],
    )
  }
  return (
    <div class="stack versions">
      <Failure message={state.failure} />
      {earlier.length === 0 && <p class="soft">None is stored.</p>}
      {earlier.slice(0, shown).map((each) => (
        <div key={each.version} class="row">
          <span class="frame">
            <Preview bucket={bucket} version={each} />
          </span>
          <p class="grow">
            {formatTime(each.modifiedAtMs)}, {formatBytes(each.sizeBytes)}
            <br />
            <small>
              {each.deleted ? 'Deleted' : 'Replaced'} {formatTime(each.replacedAtMs)}
              {each.restorableUntilMs !== undefined && `, kept until ${formatTime(each.restorableUntilMs)}`}
            </small>
          </p>
          <Button label="Restore" onClick={state.isBusy ? undefined : () => restore(each)} />
        </div>
      ))}
      {earlier.length > shown && <Button label="Show more" onClick={() => setShown(shown + shownMax)} />}
    </div>
  )
}
