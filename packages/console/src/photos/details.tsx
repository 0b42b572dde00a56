// The facts of an object, its links, its earlier versions, and the buttons that download and delete it.
import type { VNode } from 'preact'
import { useMemo } from 'preact/hooks'
import { Badge, Button } from '../components/layout.js'
import { formatBytes, formatNumber, formatTime } from '../format.js'
import { type Loaded, useLoad } from '../hooks.js'
import { currentRoute } from '../route.js'
import { askToDelete, askToMake } from '../selection/selection-dialogs.js'
import { type Headers, isPublic, mayBeImage } from '../server/objects.js'
import { getJson, linkTo } from '../server/requests.js'
import type { BucketView, Copies, ImageDetails } from '../server/responses.js'
import { pathOf } from '../server/signing.js'
import { currentSession } from '../session.js'
import { EarlierVersions } from './versions.js'
import { Links } from './links.js'

interface Props {
  readonly bucket: BucketView
  readonly objectKey: string
  readonly headers: Headers
  readonly onClose: () => void
  readonly onDelete: (key: string) => void
  readonly onRestored: () => void
}

const downloadLinkSeconds = 3_600
const nodeKinds = { stored: 'good', outdated: 'warning', missing: 'warning', unreachable: 'critical' }
const storedHeader =
  /^(?:x-amz-meta-(?!image-(?:width|height|type|thumbhash)$)|cache-control$|content-(?:disposition|encoding|language)$)/

export function Details({ bucket, objectKey, headers, onClose, onDelete, onRestored }: Props): VNode {
  /** Null if it is not wanted, or there is none. */
  function useDetail<Value>(route: string, isWanted: boolean): Loaded<Value | null> {
    const query = { bucket: bucket.name, key: objectKey }
    const loaded = useLoad(async (signal) =>
      isWanted ? getJson<Value | null>(route, { query, signal }) : null,
    )
    return isWanted ? loaded : { ...loaded, value: null, isLoading: false }
  }
  const image = useDetail<ImageDetails>('image', mayBeImage(headers))
  const copies = useDetail<Copies>('copies', currentSession().maySeeHealth)
  const download = useMemo(() => linkTo(pathOf(bucket.name, objectKey), {}, downloadLinkSeconds), [])
  const object = { sizeBytes: 0, etag: '', modifiedAtMs: 0 }
  const target = { bucket: bucket.name, folder: '', entries: [{ key: objectKey, object }] }
  const otherAccess = isPublic(headers) ? 'private' : 'public'
  function remove(): void {
    askToDelete(target, () => {
      onDelete(objectKey)
      if (currentRoute().object === objectKey) onClose()
    })
  }
  return (
    <div class="stack">
      <Links bucket={bucket} objectKey={objectKey} headers={headers} image={image} />
      <Facts bucket={bucket} headers={headers} image={image} copies={copies} />
      {bucket.mayWrite && <EarlierVersions bucket={bucket.name} name={objectKey} onRestored={onRestored} />}
      <div class="row actions">
        {bucket.mayWrite && <Button kind="critical" label="Delete" onClick={remove} />}
        {bucket.mayWrite && bucket.hasObjectAcls && (
          <Button label={`Make ${otherAccess}`} onClick={() => askToMake(otherAccess, target)} />
        )}
        <a class="button" href={download} download={objectKey.split('/').at(-1)}>
          Download
        </a>
      </div>
    </div>
  )
}

function Facts(props: {
  bucket: BucketView
  headers: Headers
  image: Loaded<ImageDetails | null>
  copies: Loaded<Copies | null>
}): VNode {
  const { bucket, headers, image, copies } = props
  function factOf<Value>(
    { value, error = '…' }: Loaded<Value | null>,
    show: (value: Value) => VNode | string,
  ) {
    return value ? show(value) : value === undefined && error
  }
  const { takenAt, camera, hasPosition } = image.value ?? {}
  const stored = [...headers].filter(([name]) => storedHeader.test(name))
  const facts = [
    ['Access', bucket.hasObjectAcls && (headers.has('x-backpack-acl') ? 'Public' : 'Private')],
    // Without a zone, it is read and shown as local time, and so stays what the camera's clock showed.
    ['Taken', takenAt && formatTime(takenAt)],
    ['Camera', camera],
    ['Position', hasPosition && <span class="warning">The original contains a GPS position</span>],
    ['Dimensions', factOf(image, ({ width, height }) => `${formatNumber(width)} × ${formatNumber(height)}`)],
    ['Size', formatBytes(Number(headers.get('content-length')))],
    ['Type', headers.get('content-type')],
    ['Modified', formatTime(headers.get('last-modified') ?? '')],
    ['Expiry', expiryOf(headers)],
    ['Copies', factOf(copies, showCopies)],
    ['ETag', <code>{headers.get('etag')?.replaceAll('"', '')}</code>],
    ...stored.map(([name, value]) => [name.replace('x-amz-meta-', ''), value]),
  ]
  const shown = facts.filter(([, value]) => value !== undefined && value !== false)
  return <dl>{shown.map(([name, value]) => [<dt>{name}</dt>, <dd>{value}</dd>])}</dl>
}

function showCopies({ shard, nodes }: Copies): VNode {
  const badges = nodes.map(({ name, state }) => <Badge kind={nodeKinds[state]} label={`${name}: ${state}`} />)
  return (
    <span class="row">
      Shard {shard} {badges}
    </span>
  )
}

/** The earlier of the object's own expiry and that of a lifecycle rule. */
function expiryOf(headers: Headers): string {
  const byRule = /^expiry-date="([^"]+)"/.exec(headers.get('x-amz-expiration') ?? '')?.[1]
  const times = [headers.get('x-backpack-expires-at'), byRule].flatMap((date) =>
    date ? Date.parse(date) : [],
  )
  return times.length === 0 ? 'Never' : formatTime(Math.min(...times))
}
