// One object in the whole window, with or without its details.
import type { VNode } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { Dialog } from '../components/dialog.js'
import { Button, Empty, Failure, focusHeading } from '../components/layout.js'
import { formatName } from '../format.js'
import { isTyping, useEvent, useLoad } from '../hooks.js'
import { currentRoute, navigate } from '../route.js'
import { objectChanges } from '../server/object-changes.js'
import { headObject, isVideo } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { linkTo } from '../server/requests.js'
import type { BucketView } from '../server/responses.js'
import { pathOf } from '../server/signing.js'
import { Details } from './details.js'
import { Picture } from './picture.js'

interface Props {
  readonly bucket: BucketView
  readonly objectKey: string
  readonly onClose: () => void
  readonly onDelete: (key: string) => void
}

const pictureWidth = 1600
/** A player requests ranges for as long as the video is open. */
const videoLinkSeconds = 6 * 3_600
const swipePixelsMin = 50

export function Viewer({ entries, ...props }: Props & { entries: readonly Entry[] }): VNode {
  const { objectKey, onClose } = props
  const [isBare, setBare] = useState(false)
  const keys = entries.flatMap(({ key, object }) => (object ? key : []))
  const at = keys.indexOf(objectKey)
  const show = (object: string) => navigate({ ...currentRoute(), object }, { replace: true })
  const [previous, next] = [keys[at - 1], keys[at + 1]].map((key) =>
    at < 0 || key === undefined ? undefined : () => show(key),
  )
  function onKeyDown(event: KeyboardEvent): void {
    const { key, altKey, metaKey, target } = event
    if (altKey || metaKey || isTyping(event) || target instanceof HTMLVideoElement) return
    if (key === 'ArrowLeft') previous?.()
    if (key === 'ArrowRight') next?.()
    if (key === 'f' && !event.ctrlKey) setBare(!isBare)
  }
  const tools = (
    <div class="row tools">
      <Button kind="plain" icon="previous" label="Previous" onClick={previous} />
      <Button kind="plain" icon="next" label="Next" onClick={next} />
      <Button
        kind="plain"
        icon={isBare ? 'info' : 'expand'}
        label={isBare ? 'Show the details' : 'Full screen'}
        onClick={() => setBare(!isBare)}
      />
      <Button kind="plain" icon="close" label="Close" onClick={onClose} />
    </div>
  )
  const kind = isBare ? 'viewer bare' : 'viewer'
  return (
    <Dialog title={formatName(objectKey)} kind={kind} tools={tools} onClose={onClose} onKeyDown={onKeyDown}>
      <Body key={objectKey} {...props} isBare={isBare} onSwipe={(isLeft) => (isLeft ? next : previous)?.()} />
    </Dialog>
  )
}

function Body({
  isBare,
  onSwipe,
  ...props
}: Props & { isBare: boolean; onSwipe: (isLeft: boolean) => void }): VNode {
  const { bucket, objectKey } = props
  const load = (signal: AbortSignal) => headObject(bucket.name, objectKey, signal)
  const { value: headers, error, isLoading, reload } = useLoad(load)
  useEvent(objectChanges, 'change', () => void (bucket.hasObjectAcls && reload()))
  const path = pathOf(bucket.name, objectKey)
  const swipe = useSwipe(onSwipe)
  // The viewer would cover a notice.
  const [isRestored, setRestored] = useState(false)
  function onRestored(): void {
    setRestored(true)
    focusHeading()
    reload()
  }
  if (error !== undefined) return <Failure message={error} onRetry={reload} />
  if (headers === undefined && !isLoading)
    return (
      <Empty icon="file" title="This object does not exist">
        It may have been deleted, or have expired.
      </Empty>
    )
  const etag = headers?.get('etag')
  const media =
    headers &&
    (isVideo(headers) ? (
      <Video key={etag} path={path} label={objectKey} />
    ) : (
      <Picture key={etag} path={path} headers={headers} width={pictureWidth} alt={objectKey} />
    ))
  return (
    <>
      {isRestored && (
        <p class="message good" role="status">
          The earlier version was restored.
        </p>
      )}
      <div class="details">
        <div class="frame" {...swipe}>
          {media}
        </div>
        {headers && !isBare && (
          <Details
            key={`${etag} ${headers.get('last-modified')}`}
            {...props}
            headers={headers}
            onRestored={onRestored}
          />
        )}
      </div>
    </>
  )
}

function Video({ path, label }: { path: string; label: string }): VNode {
  const [hasFailed, setFailed] = useState(false)
  const link = useMemo(() => linkTo(path, {}, videoLinkSeconds), [])
  if (hasFailed) return <p class="soft">This browser cannot play the video. Download it instead.</p>
  return (
    <video
      src={link}
      aria-label={label}
      controls
      playsInline
      preload="metadata"
      onError={() => setFailed(true)}
      // A browser that lacks only the video codec, such as HEVC, reports no error and plays the sound.
      onLoadedMetadata={({ currentTarget }) => setFailed(currentTarget.videoWidth === 0)}
    />
  )
}

/** The handlers for one finger that moves sideways. While the page is zoomed in, that movement pans instead. */
function useSwipe(onSwipe: (isLeft: boolean) => void): Record<string, (event: TouchEvent) => void> {
  const start = useRef<Touch | undefined>(undefined)
  return {
    onTouchStart: ({ touches }) => void (start.current = touches.length === 1 ? touches[0] : undefined),
    onTouchEnd({ changedTouches: [end], currentTarget }) {
      const from = start.current
      if (from === undefined || end === undefined || (visualViewport?.scale ?? 1) > 1) return
      const frame = currentTarget as HTMLElement
      // The controls of a video are along its lower edge.
      if (
        frame.querySelector('video') &&
        from.clientY > frame.getBoundingClientRect().bottom - 2 * swipePixelsMin
      )
        return
      const across = end.clientX - from.clientX
      if (Math.abs(across) > Math.max(swipePixelsMin, Math.abs(end.clientY - from.clientY)))
        onSwipe(across < 0)
    },
  }
}
