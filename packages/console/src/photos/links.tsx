// The addresses of an object, to copy.
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { CopyField } from '../components/copy-field.js'
import { linkTo, signedInKey } from '../server/requests.js'
import type { BucketView } from '../server/responses.js'
import { pathOf } from '../server/signing.js'
import { currentSession } from '../session.js'

const usualWidths = [400, 800, 1600]
const lifetimes = { 3600: '1 hour', 86400: '1 day', 604800: '7 days' }

export function Links(props: { bucket: BucketView; objectKey: string; isImage: boolean }): VNode {
  const { bucket, objectKey, isImage } = props
  const { imageWidths = usualWidths } = currentSession()
  const [seconds, setSeconds] = useState(3_600)
  const path = pathOf(bucket.name, objectKey)
  const presigned = useMemo(() => linkTo(path, {}, seconds), [seconds])
  const url = location.origin + path
  const matches = (pattern: string) =>
    pattern.endsWith('*') ? objectKey.startsWith(pattern.slice(0, -1)) : objectKey === pattern
  const isPublic = bucket.isOpen || bucket.publicObjects.some(matches)
  const { widths: listed = [], prefixes = [] } = bucket.publicVariants ?? {}
  const hasPublicWidths =
    listed.length > 0 && (prefixes.length === 0 || prefixes.some((each) => objectKey.startsWith(each)))
  const widths = (hasPublicWidths ? listed : imageWidths).toSorted((one, other) => one - other)
  const sources = widths.map((width) => `${url}?w=${width} ${width}w`)
  // The URL is percent-encoded, so it has no character that could end an attribute.
  const snippet = `<img src="${url}?w=${widths[widths.length >> 1]}" srcset="${sources.join(', ')}" sizes="100vw" alt="">`
  return (
    <>
      <CopyField label="URL" text={url}>
        {!isPublic && <small>The object is private, so requests need a signature.</small>}
      </CopyField>
      {isImage && widths.length > 0 && (
        <CopyField label="HTML with srcset" text={snippet}>
          {!isPublic && !hasPublicWidths && (
            <small>It works once the object or these variants are public.</small>
          )}
        </CopyField>
      )}
      {signedInKey() !== undefined && (
        <CopyField label="Presigned link" text={presigned}>
          <label class="row soft">
            Anyone can open it for
            <select value={seconds} onChange={(event) => setSeconds(Number(event.currentTarget.value))}>
              {Object.entries(lifetimes).map(([value, label]) => (
                <option value={value}>{label}</option>
              ))}
            </select>
          </label>
        </CopyField>
      )}
    </>
  )
}
