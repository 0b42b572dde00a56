// The addresses of an object, to copy. A variant comes first, because it has no metadata, and so does a link with a watermark.
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { CopyField } from '../components/copy-field.js'
import { Badge, Button } from '../components/layout.js'
import { formatNumber } from '../format.js'
import type { Loaded } from '../hooks.js'
import { type Headers, isVideo, mayBeImage } from '../server/objects.js'
import { linkTo, signedInKey } from '../server/requests.js'
import type { BucketView, ImageDetails } from '../server/responses.js'
import { pathOf, targetOf } from '../server/signing.js'
import { currentSession } from '../session.js'

interface Props {
  readonly bucket: BucketView
  readonly objectKey: string
  readonly headers: Headers
  readonly image: Loaded<ImageDetails | null>
}

const usualWidths = [400, 800, 1600]
const sharedWidthMax = 2_048
const lifetimes = { 3600: '1 hour', 86400: '1 day', 604800: '7 days' }

export function Links({ bucket, objectKey, headers, image }: Props): VNode {
  const { imageWidths = usualWidths } = currentSession()
  const matches = (pattern: string) =>
    pattern.endsWith('*') ? objectKey.startsWith(pattern.slice(0, -1)) : objectKey === pattern
  const isPublic = bucket.isOpen || headers.has('x-backpack-acl') || bucket.publicObjects.some(matches)
  const { widths: publicWidths = [], variants = [], prefixes = [] } = bucket.publicVariants ?? {}
  const ofVariants = variants.flatMap((text) => /^w=(\d+)$/.exec(text)?.[1] ?? []).map(Number)
  const listed = [...new Set([...publicWidths, ...ofVariants])]
  const hasPublicWidths =
    listed.length > 0 && (prefixes.length === 0 || prefixes.some((each) => objectKey.startsWith(each)))
  const allowed = image.value === null ? [] : hasPublicWidths ? listed : imageWidths
  const widths = allowed.toSorted((one, other) => other - one)
  // 0 stands for the original.
  const [chosen, setChosen] = useState<number>()
  const width = chosen ?? widths.find((each) => each <= sharedWidthMax) ?? widths.at(-1) ?? 0
  const [isConfirmed, setConfirmed] = useState(false)
  const hasPosition = image.value?.hasPosition
  const isUnknown = hasPosition === undefined && (isVideo(headers) || mayBeImage(headers))
  const path = pathOf(bucket.name, objectKey)
  const isWithheld = width === 0 && (image.isLoading || (hasPosition === true && !isConfirmed))
  return (
    <>
      {widths.length > 0 && (
        <label class="field">
          <span>Share</span>
          <select value={width} onChange={(event) => setChosen(Number(event.currentTarget.value))}>
            {widths.map((each) => (
              <option value={each}>{formatNumber(each)} pixels wide, without metadata</option>
            ))}
            <option value={0}>The original, with its metadata</option>
          </select>
        </label>
      )}
      {width === 0 && hasPosition === true && (
        <p class="message warning" role="alert">
          Whoever gets the original can see where it was taken.
          {!isConfirmed && <Button label="Link it anyway" onClick={() => setConfirmed(true)} />}
        </p>
      )}
      {width === 0 && isUnknown && !image.isLoading && (
        <p class="message warning">This file may contain the position where it was taken.</p>
      )}
      {width > 0 && hasPosition === true && isPublic && (
        <p class="message warning">
          The original is public too: whoever shortens the link gets its position.
        </p>
      )}
      {!isWithheld && (
        <Addresses
          path={path}
          width={width}
          widths={widths}
          access={isPublic ? 'public' : width > 0 && hasPublicWidths ? 'public variant' : 'private'}
          mark={image.value === null ? undefined : bucket.requiredMark}
        />
      )}
    </>
  )
}

function Addresses(props: {
  path: string
  width: number
  widths: readonly number[]
  access: 'public' | 'public variant' | 'private'
  /** The watermark that the bucket requires. */
  mark: string | undefined
}): VNode {
  const { path, width, widths, access, mark } = props
  const [seconds, setSeconds] = useState(3_600)
  const query = { w: width === 0 ? undefined : String(width) }
  // The signature covers the width, so the link cannot be turned into one for the original.
  const presigned = useMemo(() => linkTo(path, query, seconds), [width, seconds])
  const presignedWithMark = useMemo(() => linkTo(path, { ...query, mark }, seconds), [width, seconds, mark])
  const url = location.origin + path
  const sources = widths.toReversed().map((each) => `${url}?w=${each} ${each}w`)
  // The URL is percent-encoded, so it has no character that could end an attribute.
  const snippet = `<img src="${url}?w=${widths[widths.length >> 1]}" srcset="${sources.join(', ')}" sizes="100vw" alt="">`
  const isUrlMarked = mark !== undefined && access === 'public variant'
  const address = location.origin + targetOf(path, query)
  const signed = signedInKey() !== undefined && (
    <>
      {mark !== undefined && width > 0 && access === 'private' && (
        <CopyField label="Presigned link with watermark" text={presignedWithMark}>
          <MarkNote mark={mark} markedLink={presignedWithMark} />
        </CopyField>
      )}
      <CopyField label="Presigned link" text={presigned}>
        <MarkNote mark={mark} />
        <label class="row soft">
          Anyone can open it for
          <select value={seconds} onChange={(event) => setSeconds(Number(event.currentTarget.value))}>
            {Object.entries(lifetimes).map(([value, label]) => (
              <option value={value}>{label}</option>
            ))}
          </select>
        </label>
      </CopyField>
    </>
  )
  const note = <MarkNote mark={mark} markedLink={isUrlMarked ? address : undefined} />
  return (
    <>
      {!isUrlMarked && signed}
      <CopyField label="URL" text={address}>
        {note}
        {access === 'private' && <small>It is private, so requests need a signature.</small>}
      </CopyField>
      {width > 0 && (
        <CopyField label="HTML with srcset" text={snippet}>
          {note}
        </CopyField>
      )}
      {isUrlMarked && signed}
    </>
  )
}

/** Says whether a link has the watermark of its bucket. */
function MarkNote({
  mark,
  markedLink,
}: {
  mark: string | undefined
  markedLink?: string | undefined
}): VNode | null {
  if (mark === undefined) return null
  if (markedLink === undefined)
    return (
      <div>
        <Badge kind="warning" label="Without the watermark" />
      </div>
    )
  if (!currentSession().marks.includes(mark))
    return <p class="message critical">This link fails, because the server has no watermark {mark}.</p>
  return (
    <div class="row">
      <Badge kind="good" label={`With the watermark ${mark}`} />
      <a href={markedLink} target="_blank" rel="noreferrer">
        Preview
      </a>
    </div>
  )
}
