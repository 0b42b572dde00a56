import type { VNode } from 'preact'
import { IconButton } from '../components/layout.js'
import { countOf, formatBytes, formatNumber } from '../format.js'
import { useChanges } from '../hooks.js'
import { type Upload, uploads } from './uploads.js'

const problemsShownMax = 20

export function UploadPanel(): VNode | null {
  useChanges(uploads)
  const { all, isBusy } = uploads
  if (all.length === 0) return null
  const inState = (wanted: Upload['state']) => all.filter(({ state }) => state === wanted)
  const [done, existing, failed] = [inState('done'), inState('exists'), inState('failed')]
  let [totalBytes, sentBytes] = [0, 0]
  for (const { state, file, ...upload } of all) {
    totalBytes += file.size
    sentBytes += state === 'waiting' || state === 'sending' ? upload.sentBytes : file.size
  }
  const problems = [...failed, ...existing]
  return (
    <section class="card stack uploads" aria-label="Uploads">
      <div class="row">
        <strong class="grow" role="status">
          {isBusy
            ? `Uploading ${countOf(all.length, 'file')}`
            : `Uploaded ${formatNumber(done.length)} of ${countOf(all.length, 'file')}`}
        </strong>
        <IconButton
          icon="close"
          label={isBusy ? 'Cancel uploads' : 'Close'}
          onClick={() => uploads.clear()}
        />
      </div>
      {isBusy && <progress aria-label="Upload progress" max={totalBytes || 1} value={sentBytes} />}
      {isBusy && (
        <small>
          {formatNumber(done.length)} done · {formatBytes(sentBytes)} of {formatBytes(totalBytes)}
        </small>
      )}
      {problems.length > 0 && (
        <>
          <ul aria-label="Files that were not uploaded" tabIndex={0}>
            {problems.slice(0, problemsShownMax).map(({ key, state, error }) => (
              <li>
                <bdi>{key}</bdi>:{' '}
                <span class={state === 'failed' ? 'critical' : 'warning'}>
                  {state === 'failed' ? error : 'It exists already.'}
                </span>
              </li>
            ))}
            {problems.length > problemsShownMax && (
              <li>and {formatNumber(problems.length - problemsShownMax)} more</li>
            )}
          </ul>
          <div class="row actions">
            {failed.length > 0 && (
              <button type="button" onClick={() => uploads.retry('failed')}>
                Try again
              </button>
            )}
            {existing.length > 0 && (
              <button type="button" class="critical" onClick={() => uploads.retry('exists')}>
                Replace {countOf(existing.length, 'object')}
              </button>
            )}
          </div>
        </>
      )}
    </section>
  )
}
