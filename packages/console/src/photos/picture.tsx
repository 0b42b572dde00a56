import type { VNode } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { thumbHashToDataURL } from 'thumbhash'
import { Icon } from '../components/layout.js'
import { type Headers, imageLink, mayBeImage } from '../server/objects.js'
import { useSession } from '../session.js'

interface PictureProps {
  readonly path: string
  readonly headers: Headers
  readonly width: number
  readonly alt: string
}

/**
 * A variant of an object over its placeholder, or an icon if it has none. Objects are shown only in <img>, where no script runs,
 * and never through a blob: URL, which would have the origin of the console.
 */
export function Picture({ path, headers, width, alt }: PictureProps): VNode {
  const { imageWidths } = useSession()
  const image = useRef<HTMLImageElement>(null)
  const [state, setState] = useState(mayBeImage(headers) ? 'loading' : 'failed')
  const [link, placeholder] = useMemo(
    () => [imageLink(path, headers, width, imageWidths), placeholderOf(headers)],
    [path, headers],
  )
  // This cancels the request for an image that was scrolled away.
  useLayoutEffect(() => {
    const element = image.current
    return () => element?.removeAttribute('src')
  }, [])
  if (state === 'failed') return <Icon name="file" />
  return (
    <>
      {state === 'loading' && placeholder !== undefined && (
        <img class="placeholder" src={placeholder} alt="" />
      )}
      <img
        ref={image}
        class={state}
        src={link}
        alt={alt}
        decoding="async"
        draggable={false}
        onLoad={() => setState('loaded')}
        onError={() => setState('failed')}
      />
    </>
  )
}

/** Any client can write this header. */
function placeholderOf(headers: Headers): string | undefined {
  const hash = headers.get('x-amz-meta-image-thumbhash') ?? ''
  if (!/^[A-Za-z0-9+/]{8,64}={0,2}$/.test(hash)) return undefined
  try {
    return thumbHashToDataURL(Uint8Array.from(atob(hash), (each) => each.charCodeAt(0)))
  } catch {
    return undefined
  }
}
