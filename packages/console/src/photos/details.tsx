// One object: its picture, its facts, its links, and the button that deletes it.
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { Dialog, FormDialog } from '../components/dialog.js'
import { Empty, Failure, IconButton } from '../components/layout.js'
import { formatBytes, formatNumber, formatTime } from '../format.js'
import { useLoad } from '../hooks.js'
import { navigate, type Route } from '../route.js'
import { type Headers, headObject, mayBeImage } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { getJson, linkTo } from '../server/requests.js'
import type { BucketView, Copies, Dimensions } from '../server/responses.js'
import { pathOf } from '../server/signing.js'
import { useSession } from '../session.js'
import { Links } from './links.js'
import { deleteObject } from './object-changes.js'
import { Picture } from './picture.js'

interface ObjectProps {
  readonly bucket: BucketView
  readonly objectKey: string
}

const previewWidth = 1600
const downloadLinkSeconds = 3_600
const nodeKinds = { stored: 'good', outdated: 'warning', missing: 'warning', unreachable: 'critical' }
const storedHeader =
  /^(?:x-amz-meta-(?!image-(?:width|height|type|thumbhash)$)|cache-control$|content-(?:disposition|encoding|language)$)/

export function Details({
  bucket,
  objectKey,
  route,
  entries,
}: ObjectProps & { route: Route; entries: readonly Entry[] }): VNode {
  const keys = entries.flatMap(({ key, object }) => (object ? key : []))
  const at = keys.indexOf(objectKey)
  const show = (object: string | undefined) => navigate({ ...route, object }, { replace: true })
  const [previous, next] = [keys[at - 1], keys[at + 1]].map((key) =>
    at < 0 || key === undefined ? undefined : () => show(key),
  )
  function onKeyDown({ key, target, currentTarget }: KeyboardEvent): void {
    if ((target as Element).closest('textarea, select, dialog') !== currentTarget) return
    if (key === 'ArrowLeft') previous?.()
    if (key === 'ArrowRight') next?.()
  }
  const close = () => show(undefined)
  const tools = (
    <div class="row tools">
      <IconButton icon="previous" label="Previous" onClick={previous} />
      <IconButton icon="next" label="Next" onClick={next} />
      <IconButton icon="close" label="Close" onClick={close} />
    </div>
  )
  return (
    <Dialog title={objectKey} isWide tools={tools} onClose={close} onKeyDown={onKeyDown}>
      <Body key={objectKey} bucket={bucket} objectKey={objectKey} onDeleted={close} />
    </Dialog>
  )
}

function Body({ bucket, objectKey, onDeleted }: ObjectProps & { onDeleted: () => void }): VNode {
  const [isDeleting, setDeleting] = useState(false)
  const {
    value: headers,
    error,
    isLoading,
    reload,
  } = useLoad((signal) => headObject(bucket.name, objectKey, signal), [])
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
        <Facts bucket={bucket} objectKey={objectKey} headers={headers} />
        <Links bucket={bucket} objectKey={objectKey} isImage={mayBeImage(headers)} />
        <div class="row actions">
          {bucket.mayWrite && (
            <button type="button" class="critical" onClick={() => setDeleting(true)}>
              Delete
            </button>
          )}
          <a class="button" href={download} download={objectKey.split('/').at(-1)}>
            Download
          </a>
        </div>
      </div>
      {isDeleting && (
        <FormDialog
          title="Delete this object?"
          action="Delete"
          isDestructive
          onClose={() => setDeleting(false)}
          onSubmit={() => deleteObject(bucket.name, objectKey).then(onDeleted)}
        >
          <strong>{objectKey}</strong>
          <p class="soft">You can undo this until its space is reclaimed.</p>
        </FormDialog>
      )}
    </div>
  )
}

function Facts({ bucket, objectKey, headers }: ObjectProps & { headers: Headers }): VNode {
  const { maySeeHealth } = useSession()
  const query = { bucket: bucket.name, key: objectKey }
  const size = useLoad(
    async (signal) =>
      mayBeImage(headers) ? getJson<Dimensions | null>('dimensions', { query, signal }) : null,
    [],
  )
  const copies = useLoad(
    async (signal) => (maySeeHealth ? getJson<Copies>('copies', { query, signal }) : null),
    [],
  )
  const { width = 0, height = 0 } = size.value ?? {}
  const nodes = copies.value?.nodes.map(({ id, state }) => (
    <span class={`badge ${nodeKinds[state]}`}>
      Node {id}: {state}
    </span>
  ))
  const facts = [
    [
      'Dimensions',
      size.value === null
        ? undefined
        : size.value
          ? `${formatNumber(width)} × ${formatNumber(height)}`
          : (size.error ?? '…'),
    ],
    ['Size', formatBytes(Number(headers.get('content-length')))],
    ['Type', headers.get('content-type')],
    ['Modified', formatTime(headers.get('last-modified') ?? '')],
    ['Expiry', expiryOf(headers)],
    [
      'Copies',
      copies.value === null ? undefined : copies.value ? (
        <span class="row">
          Shard {copies.value.shard} {nodes}
        </span>
      ) : (
        (copies.error ?? '…')
      ),
    ],
    ['ETag', <code>{headers.get('etag')?.replaceAll('"', '')}</code>],
    ...[...headers]
      .filter(([name]) => storedHeader.test(name))
      .map(([name, value]) => [name.replace('x-amz-meta-', ''), value]),
  ]
  return (
    <dl>
      {facts.map(
        ([name, value]) =>
          value !== undefined && (
            <>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </>
          ),
      )}
    </dl>
  )
}

/** The earlier of the object's own expiry and that of a lifecycle rule. */
function expiryOf(headers: Headers): string {
  const byRule = /^expiry-date="([^"]+)"/.exec(headers.get('x-amz-expiration') ?? '')?.[1]
  const times = [headers.get('x-backpack-expires-at'), byRule].flatMap((date) =>
    date === undefined ? [] : Date.parse(date),
  )
  return times.length === 0 ? 'Never' : formatTime(Math.min(...times))
}
