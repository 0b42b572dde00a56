import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { thumbHashToDataURL } from 'thumbhash'
import { Icon } from '../components/layout.js'
import { retryAfterMs } from '../hooks.js'
import { bytesOf, type Headers, imageLink, mayBeImage } from '../server/objects.js'
import { currentSession } from '../session.js'

interface PictureProps {
  readonly path: string
  readonly headers: Headers
  readonly width: number
  readonly alt: string
}

/** A tile that only passes by sends no request. */
export const settleMs = 100
/** An image that is this many times as high as wide is not fitted into its frame. */
const longRatio = 3

/**
 * A variant of an object over its placeholder, or an icon if it has none. Objects are shown only in <img>, where no script runs,
 * and never through a blob: URL, which would have the origin of the console.
 */
export function Picture({ path, headers, width, alt }: PictureProps): VNode {
  const image = useRef<HTMLImageElement>(null)
  const [state, setState] = useState(mayBeImage(headers) ? 'loading' : 'no image')
  const failures = useRef(0)
  const link = useMemo(() => imageLink(path, headers, width, currentSession().imageWidths), [])
  const placeholder = useMemo(() => placeholderOf(headers), [])
  // This cancels the request for an image that was scrolled away.
  useLayoutEffect(() => () => image.current?.removeAttribute('src'), [])
  // An <img> does not say why it failed, and a busy server refuses variants for a moment.
  useEffect(() => {
    const afterMs = state === 'failed' ? retryAfterMs[failures.current++] : undefined
    const timer = afterMs === undefined ? undefined : setTimeout(() => setState('loading'), afterMs)
    return () => clearTimeout(timer)
  }, [state])
  if (state === 'failed' || state === 'no image') return <Icon name="file" />
  const events = { onLoad: () => setState('loaded'), onError: () => setState('failed') }
  const { naturalWidth = 0, naturalHeight = 0 } = image.current ?? {}
  const isLong = state === 'loaded' && naturalHeight > longRatio * naturalWidth
  // Only the details have a text alternative, and only there does a long image scroll, also by keyboard.
  const look = isLong ? { class: 'loaded long', ...(alt !== '' && { tabIndex: 0 }) } : { class: state }
  return (
    <>
      {state === 'loading' && placeholder && <img class="placeholder" src={placeholder} alt="" />}
      <img ref={image} {...look} src={link} alt={alt} decoding="async" draggable={false} {...events} />
    </>
  )
}

/** Any client can write this header. */
function placeholderOf(headers: Headers): string | undefined {
  const hash = headers.get('x-amz-meta-image-thumbhash') ?? ''
  if (!/^[A-Za-z0-9+/]{8,64}={0,2}$/.test(hash)) return undefined
  try {
    return thumbHashToDataURL(bytesOf(atob(hash)))
  } catch {
    return undefined
  }
}
