import type { VNode } from 'preact'
import { Button, focusHeading } from '../components/layout.js'
import { countOf, formatBytes, formatName, formatNumber } from '../format.js'
import { useChanges } from '../hooks.js'
import { type Upload, uploads } from './uploads.js'

const problemsShownMax = 20

export function UploadPanel(): VNode | null {
  useChanges(uploads)
  const { all, isBusy, skipped } = uploads
  if (all.length === 0) return null
  const inState = (wanted: Upload['state']) => all.filter(({ state }) => state === wanted)
  const done = inState('done')
  const existing = inState('exists')
  const failed = inState('failed')
  let totalBytes = 0
  let sentBytes = 0
  for (const { state, file, ...upload } of all) {
    const sizeBytes = file?.size ?? 0
    totalBytes += sizeBytes
    sentBytes += state === 'waiting' || state === 'sending' ? upload.sentBytes : sizeBytes
  }
  const problems = [...failed, ...existing]
  const files = countOf(all.length, 'file')
  const replace = `Replace ${countOf(existing.length, 'object')}`
  return (
    <section class="card stack uploads" aria-label="Uploads">
      <div class="row">
        <strong class="grow" role="status">
          {isBusy ? `Uploading ${files}` : `Uploaded ${formatNumber(done.length)} of ${files}`}
        </strong>
        <Button kind="plain" icon="close" label={isBusy ? 'Cancel uploads' : 'Close'} onClick={close} />
      </div>
      {isBusy && <progress aria-label="Upload progress" max={totalBytes || 1} value={sentBytes} />}
      {isBusy && (
        <small>{`${done.length} done · ${formatBytes(sentBytes)} of ${formatBytes(totalBytes)}`}</small>
      )}
      {skipped > 0 && <small>Skipped {countOf(skipped, 'hidden or system file')}</small>}
      {problems.length > 0 && <Problems problems={problems} />}
      <div class="row actions">
        {failed.some(({ file }) => file !== undefined) && (
          <Button label="Try again" onClick={() => uploads.retry('failed')} />
        )}
        {existing.length > 0 && (
          <Button kind="critical" label={replace} onClick={() => uploads.retry('exists')} />
        )}
      </div>
    </section>
  )
}

function close(): void {
  focusHeading()
  uploads.clear()
}

function Problems({ problems }: { problems: readonly Upload[] }): VNode {
  return (
    <ul aria-label="Files that were not uploaded" tabIndex={0}>
      {problems.slice(0, problemsShownMax).map(({ key, state, error, isFoundPublic }) => (
        <li>
          <bdi>{formatName(key)}</bdi>:{' '}
          {state === 'failed' ? (
            <span class="critical">{error}</span>
          ) : (
            <span class="warning">
              It exists already.{isFoundPublic && ' Its replacement will be public too.'}
            </span>
          )}
        </li>
      ))}
      {problems.length > problemsShownMax && (
        <li>and {formatNumber(problems.length - problemsShownMax)} more</li>
      )}
    </ul>
  )
}
