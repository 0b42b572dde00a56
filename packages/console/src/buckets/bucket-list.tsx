import type { VNode } from 'preact'
import { ask } from '../components/dialog.js'
import { Field, textIn } from '../components/form.js'
import { Badge, Button, Empty, Failure, Heading, Icon } from '../components/layout.js'
import { countOf, formatBytes, formatTime } from '../format.js'
import { useLoad } from '../hooks.js'
import { Search } from '../search/search.js'
import { hrefOf, navigate } from '../route.js'
import { getJson, send } from '../server/requests.js'
import type { BucketView, Usage } from '../server/responses.js'
import { percentEncode } from '../server/signing.js'
import { currentSession, refreshSession } from '../session.js'

const usageEveryMs = 3_000

const exposures = {
  private: ['Private', 'good'],
  'partly-public': ['Partly public', 'info'],
  'public-read': ['Public', 'info'],
  open: ['Open to everyone', 'warning'],
} as const

export function Exposure({ bucket }: { bucket: BucketView }): VNode {
  const [label, kind] = exposures[bucket.exposure]
  return <Badge kind={kind} label={label} />
}

export function BucketList(): VNode {
  const { buckets, mayCreateBuckets } = currentSession()
  const usage = useLoad((signal) => getJson<Usage[]>('usage', { signal }), usageEveryMs)
  const counts = new Map(usage.value?.map((each) => [each.bucket, each]))
  return (
    <>
      <Heading title="Buckets">
        {mayCreateBuckets && <Button kind="primary" label="Create bucket" onClick={askForBucket} />}
      </Heading>
      <Failure message={usage.error} />
      {buckets.length === 0 && (
        <Empty icon="bucket" title="No buckets">
          {mayCreateBuckets
            ? 'Create a bucket, then drop photos into it.'
            : 'Sign in with a key that has access to a bucket.'}
        </Empty>
      )}
      {buckets.some(({ mayList }) => mayList) && (
        <div class="row toolbar">
          <Search route={{}} />
        </div>
      )}
      <ul class="cards">
        {buckets.map((bucket) => (
          <li key={bucket.name}>
            <a class="card bucket" href={hrefOf({ bucket: bucket.name })}>
              <div class="row">
                <Icon name="bucket" />
                <h2 class="grow">{bucket.name}</h2>
                <Exposure bucket={bucket} />
              </div>
              <Size usage={counts.get(bucket.name)} quotaBytes={bucket.quotaBytes} />
              {bucket.isMoving && <p class="info">Still moving in, so the count is partial.</p>}
            </a>
          </li>
        ))}
      </ul>
    </>
  )
}

function askForBucket(): void {
  async function onSubmit(form: FormData): Promise<void> {
    const bucket = textIn(form, 'name')
    await send('PUT', `/${percentEncode(bucket)}`).finally(refreshSession)
    navigate({ bucket })
  }
  const hint = '3 to 63 lower-case letters, digits, dots and hyphens'
  const fields = (
    <>
      <Field label="Name" name="name" hint={hint} pattern="[a-z0-9][a-z0-9.\-]{1,61}[a-z0-9]" required />
      {currentSession().isProtected && (
        <p class="soft">The bucket is private until you change its settings.</p>
      )}
    </>
  )
  ask('Create bucket', { action: 'Create', onSubmit }, fields)
}

function Size({ usage, quotaBytes }: { usage: Usage | undefined; quotaBytes: number | undefined }): VNode {
  const { estimate, countedAtMs = 0 } = usage ?? {}
  const { objects, bytes = 0 } = estimate ?? usage ?? {}
  if (objects === undefined) return <p class="soft">Counting …</p>
  const title = estimate
    ? `As of ${formatTime(estimate.estimatedAtMs)}`
    : `Counted on ${formatTime(countedAtMs)}`
  const { unfinishedUploads = 0, unfinishedBytes = null } = estimate ?? {}
  return (
    <>
      <p class="soft" title={title}>
        {countOf(objects, 'object')} · {formatBytes(bytes)}
        {quotaBytes !== undefined && ` of ${formatBytes(quotaBytes)}`}{' '}
        {quotaBytes !== undefined && bytes >= 0.9 * quotaBytes && (
          <Badge
            kind={bytes < quotaBytes ? 'warning' : 'critical'}
            label={bytes < quotaBytes ? 'Nearly full' : 'Full'}
          />
        )}
      </p>
      {unfinishedUploads > 0 && (
        <p class="soft">
          Including {unfinishedBytes !== null && `${formatBytes(unfinishedBytes)} in `}
          {countOf(unfinishedUploads, 'unfinished upload')}
        </p>
      )}
    </>
  )
}
