import type { VNode } from 'preact'
import { declined, postAsking } from '../components/dialog.js'
import { Choices, Form } from '../components/form.js'
import { Failure } from '../components/layout.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { BucketView, Key, Report } from '../server/responses.js'
import { refreshSession } from '../session.js'

const everyMs = 15_000
const levels = { write: 'Read and write', read: 'Read only', none: 'None' }

/** The setting that gives existing keys access to a bucket. */
export function BucketKeys({ bucket: { name } }: { bucket: BucketView }): VNode {
  const keys = useLoad((signal) => getJson<Key[]>('keys', { signal }), everyMs)
  async function grant(form: FormData): Promise<Report> {
    const question = { title: 'Change the access of this key?', action: 'Change' }
    const sent = postAsking(question, 'grant', Object.fromEntries(form), { bucket: name })
    return (await sent.finally(keys.reload).finally(refreshSession)) ?? declined
  }
  function accessOf({ buckets }: Key): string {
    const write = buckets.find((each) => each.name === name)?.write
    return write === undefined ? 'no access' : write ? 'read and write' : 'read only'
  }
  return (
    <section class="card" aria-label="Access of keys">
      <h2>Access of keys</h2>
      <Failure message={keys.error} onRetry={keys.reload} />
      <Form action="Save" onSubmit={grant}>
        <label class="field">
          Key
          <select name="accessKey" required>
            <option value="">Select a key</option>
            {keys.value?.map((key) => (
              <option key={key.accessKey} value={key.accessKey} disabled={key.limits !== undefined}>
                {key.accessKey} ({key.limits ? 'limited, so it cannot be changed' : accessOf(key)})
              </option>
            ))}
          </select>
        </label>
        <Choices label="New access" name="access" chosen="read" options={levels} />
      </Form>
    </section>
  )
}
