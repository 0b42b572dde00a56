// The form field `mark`: one of the server's watermarks, or an empty text for none.
import type { VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { Failure } from '../components/layout.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import { currentSession } from '../session.js'

export function MarkPicker({ bucket, required }: { bucket: string; required: string }): VNode {
  const id = useId()
  const { marks } = currentSession()
  const [picked, setPicked] = useState<string>()
  const chosen = picked ?? required
  // A required mark that the server lacks stays selected, so that saving another field cannot remove it.
  const names = [...new Set(['', ...marks, required, chosen])]
  return (
    <div class="field">
      <label for={id}>Watermark</label>
      <select id={id} name="mark" value={chosen} onInput={(event) => setPicked(event.currentTarget.value)}>
        {names.map((name) => (
          <option key={name} value={name}>
            {name || 'None'}
          </option>
        ))}
      </select>
      {marks.includes(chosen) && <MarkPreview key={chosen} bucket={bucket} name={chosen} />}
      {chosen !== '' && !marks.includes(chosen) && (
        <p class="message critical">This server has no watermark {chosen}, so its public variants fail.</p>
      )}
      <small>To add one, list it under marks in the image configuration, and restart the server.</small>
    </div>
  )
}

function MarkPreview(query: { bucket: string; name: string }): VNode {
  const { value, error, reload } = useLoad((signal) => getJson<string | null>('mark', { query, signal }))
  if (error !== undefined) return <Failure message={error} onRetry={reload} />
  return (
    <div class="mark-preview">
      {value && <img src={value} alt={`A sample picture with the watermark ${query.name}`} />}
    </div>
  )
}
