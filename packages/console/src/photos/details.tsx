// One object: its picture, its facts, its links, and the button that deletes it.
import type { VNode } from 'preact'
import { useMemo } from 'preact/hooks'
import { ask, Dialog } from '../components/dialog.js'
import { Badge, Button, Empty, Failure } from '../components/layout.js'
import { formatBytes, formatName, formatNumber, formatTime } from '../format.js'
import { useLoad } from '../hooks.js'
import { currentRoute, navigate } from '../route.js'
import { type Headers, headObject, mayBeImage } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { getJson, linkTo } from '../server/requests.js'
import type { BucketView, Copies, Dimensions } from '../server/responses.js'
import { pathOf } from '../server/signing.js'
import { currentSession } from '../session.js'
import { Links } from './links.js'
import { deleteObject } from './object-changes.js'
import { Picture } from './picture.js'

interface Props {
  readonly bucket: BucketView
  readonly objectKey: string
  readonly onClose: () => void
}

type Fact = VNode | string | null

const previewWidth = 1600
const downloadLinkSeconds = 3_600
const nodeKinds = { stored: 'good', outdated: 'warning', missing: 'warning', unreachable: 'critical' }
const storedHeader =
  /^(?:x-amz-meta-(?!image-(?:width|height|type|thumbhash)$)|cache-control$|content-(?:disposition|encoding|language)$)/

export function Details({ entries, ...props }: Props & { entries: readonly Entry[] }): VNode {
  const { objectKey, onClose } = props
  const keys = entries.flatMap(({ key, object }) => (object ? key : []))
  const at = keys.indexOf(objectKey)
  const show = (object: string) => navigate({ ...currentRoute(), object }, { replace: true })
  const [previous, next] = [keys[at - 1], keys[at + 1]].map((key) =>
    at < 0 || key === undefined ? undefined : () => show(key),
  )
  function onKeyDown({ key, altKey, metaKey, target }: KeyboardEvent): void {
    if (altKey || metaKey || (target as Element).matches('textarea, select')) return
    if (key === 'ArrowLeft') previous?.()
    if (key === 'ArrowRight') next?.()
  }
  const tools = (
    <div class="row tools">
      <Button kind="plain" icon="previous" label="Previous" onClick={previous} />
      <Button kind="plain" icon="next" label="Next" onClick={next} />
      <Button kind="plain" icon="close" label="Close" onClick={onClose} />
    </div>
  )
  return (
    <Dialog title={formatName(objectKey)} kind="wide" tools={tools} onClose={onClose} onKeyDown={onKeyDown}>
      <Body key={objectKey} {...props} />
    </Dialog>
  )
}

function Body(props: Props): VNode {
  const { bucket, objectKey } = props
  const load = (signal: AbortSignal) => headObject(bucket.name, objectKey, signal)
  const { value: headers, error, isLoading, reload } = useLoad(load)
  const path = pathOf(bucket.name, objectKey)
  const download = useMemo(() => linkTo(path, {}, downloadLinkSeconds), [])
  if (error !== undefined) return <Failure message={error} onRetry={reload} />
  if (isLoading) return <div class="details" />
  if (headers === undefined)
    return (
      <Empty icon="file" title="This object does not exist">
        It may have been deleted, or have expired.
      </Empty>
    )
  return (
    <div class="details">
      <div class="frame">
        <Picture path={path} headers={headers} width={previewWidth} alt={objectKey} />
      </div>
      <div class="stack">
        <Facts {...props} headers={headers} />
        <Links bucket={bucket} objectKey={objectKey} isImage={mayBeImage(headers)} />
        <div class="row actions">
          {bucket.mayWrite && <Button kind="critical" label="Delete" onClick={() => askToDelete(props)} />}
          <a class="button" href={download} download={objectKey.split('/').at(-1)}>
            Download
          </a>
        </div>
      </div>
    </div>
  )
}

function askToDelete({ bucket, objectKey, onClose }: Props): void {
  async function onSubmit(): Promise<void> {
    await deleteObject(bucket.name, objectKey)
    if (currentRoute().object === objectKey) onClose()
  }
  ask('Delete this object?', { action: 'Delete', kind: 'destructive', onSubmit }, [
    <strong>{formatName(objectKey)}</strong>,
    <p class="soft">You can undo this until its space is reclaimed.</p>,
  ])
}

function Facts({ bucket, objectKey, headers }: Props & { headers: Headers }): VNode {
  /** Null if there is nothing to show. */
  function useFact<Value>(route: string, isWanted: boolean, show: (value: Value) => Fact): Fact {
    const query = { bucket: bucket.name, key: objectKey }
    const { value, error = '…' } = useLoad(async (signal) =>
      isWanted ? getJson<Value | null>(route, { query, signal }) : null,
    )
    return value ? show(value) : isWanted && value === undefined ? error : null
  }
  const showSize = ({ width, height }: Dimensions) => `${formatNumber(width)} × ${formatNumber(height)}`
  const stored = [...headers].filter(([name]) => storedHeader.test(name))
  const facts = [
    ['Dimensions', useFact('dimensions', mayBeImage(headers), showSize)],
    ['Size', formatBytes(Number(headers.get('content-length')))],
    ['Type', headers.get('content-type') ?? null],
    ['Modified', formatTime(headers.get('last-modified') ?? '')],
    ['Expiry', expiryOf(headers)],
    ['Copies', useFact('copies', currentSession().maySeeHealth, showCopies)],
    ['ETag', <code>{headers.get('etag')?.replaceAll('"', '')}</code>],
    ...stored.map(([name, value]) => [name.replace('x-amz-meta-', ''), value]),
  ]
  return <dl>{facts.map(([name, value]) => value !== null && [<dt>{name}</dt>, <dd>{value}</dd>])}</dl>
}

function showCopies({ shard, nodes }: Copies): VNode {
  const badges = nodes.map(({ id, state }) => (
    <Badge kind={nodeKinds[state]} label={`Node ${id}: ${state}`} />
  ))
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
