import type { VNode } from 'preact'
import { Badge, Icon } from '../components/layout.js'
import { formatBytes, formatName, formatTime } from '../format.js'
import { useEvent, useLoad } from '../hooks.js'
import { hrefOf, type Route } from '../route.js'
import type { Selected } from '../selection/selected.js'
import { objectChanges } from '../server/object-changes.js'
import { type Headers, headObject, isFolderMarker, isPublic, isVideo } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { pause } from '../server/requests.js'
import { pathOf } from '../server/signing.js'
import { currentSession } from '../session.js'
import { Preview } from './preview.js'
import { Picture, settleMs } from './picture.js'

const thumbnailWidth = 400

interface Props {
  readonly entry: Entry
  readonly route: Route
  readonly selected: Selected
  /** The entries in memory, for a range. */
  readonly loaded: readonly Entry[]
}

export function Tile({ entry, route, selected, loaded }: Props): VNode {
  const { key, object, deleted } = entry
  const { bucket = '', folder = '', order, layout } = route
  const name =
    isFolderMarker(entry) && key === folder
      ? '(folder marker)'
      : formatName(key.slice(folder.length, object ? undefined : -1))
  const isDated = deleted !== undefined || route.view === 'latest'
  const href = hrefOf(
    deleted ? route : object ? { ...route, object: key } : { bucket, folder: key, order, layout },
  )
  const select = ({ shiftKey }: MouseEvent) => selected[shiftKey ? 'extend' : 'toggle'](entry, loaded)
  // Once something is selected, a click selects. Enter, which is a click without a count, still opens.
  function onClick(event: MouseEvent): void {
    const { shiftKey, ctrlKey, metaKey, detail } = event
    if (!(deleted || shiftKey || ctrlKey || metaKey || (detail > 0 && !selected.isEmpty))) return
    event.preventDefault()
    select(event)
  }
  const picture = deleted ? (
    <Preview key={deleted.version} bucket={bucket} version={deleted} />
  ) : (
    object && <Thumbnail key={object.etag} bucket={bucket} objectKey={key} />
  )
  return (
    <>
      <input
        type="checkbox"
        aria-label={`Select ${name}`}
        tabIndex={-1}
        checked={selected.has(entry)}
        onClick={select}
      />
      <a class="tile" href={href} title={name} draggable={false} onClick={onClick}>
        <span class={object ? 'frame' : 'frame folder'}>{picture ?? <Icon name="folder" />}</span>
        <span class={isDated ? 'name path' : 'name'}>{isDated ? <bdi>{name}</bdi> : name}</span>{' '}
        {!isDated && <small>{object ? formatBytes(object.sizeBytes) : 'Folder'}</small>}
        {(isDated || layout === 'list') && (
          <small class="date">{object && formatTime(deleted?.replacedAtMs ?? object.modifiedAtMs)}</small>
        )}
        {selected.has(entry) && <span class="unseen">, selected</span>}
      </a>
    </>
  )
}

/** A listing has no content types, placeholders or ACLs, so the headers come first. */
function Thumbnail({ bucket, objectKey }: { bucket: string; objectKey: string }): VNode | null {
  async function load(signal: AbortSignal): Promise<Headers | undefined> {
    await pause(settleMs)
    return signal.aborted ? undefined : headObject(bucket, objectKey, signal)
  }
  const { value: headers, isLoading, reload } = useLoad(load)
  // A change of the ACL keeps the ETag.
  useEvent(objectChanges, 'change', () => {
    if (currentSession().buckets.some(({ name, hasObjectAcls }) => name === bucket && hasObjectAcls)) reload()
  })
  if (headers === undefined) return isLoading ? null : <Icon name="file" />
  return (
    <>
      {isVideo(headers) ? (
        <Icon name="video" />
      ) : (
        <Picture path={pathOf(bucket, objectKey)} headers={headers} width={thumbnailWidth} alt="" />
      )}
      {isPublic(headers) && <Badge kind="warning" label="Public" />}
    </>
  )
}
