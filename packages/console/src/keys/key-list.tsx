import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { CopyField } from '../components/copy-field.js'
import { ask, Dialog, openDialog, postAsking } from '../components/dialog.js'
import { Choices, Field, optionsOf, ReportLines, textIn } from '../components/form.js'
import { Badge, Button, Empty, Failure, focusHeading, Heading } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { formatName, formatTime } from '../format.js'
import { useEvent, useLoad } from '../hooks.js'
import { getJson, serverTimeMs, setCredentials, signedInKey } from '../server/requests.js'
import type { BucketView, CreatedKey, Key } from '../server/responses.js'
import { currentSession, refreshSession, requireUnchangedHost } from '../session.js'
import { SetupCodeField } from './setup-code-field.js'

const grantsShownMax = 12
const roles = {
  read: 'Read only',
  write: 'Read and write',
  add: 'Read and add, but never delete or overwrite',
  admin: 'Admin: also manage buckets and keys',
  metrics: 'Only read metrics',
}

export function KeyList(): VNode {
  const { mayManageKeys } = currentSession()
  const keys = useLoad((signal) => getJson<Key[]>('keys', { signal }))
  // The button of a revoked key had the focus.
  useEffect(() => void (document.activeElement === document.body && focusHeading()), [keys.value])
  return (
    <>
      <Heading title="Keys">
        {mayManageKeys && <Button kind="primary" label="Create key" onClick={() => askForKey(keys.reload)} />}
      </Heading>
      <Failure message={keys.error} onRetry={keys.reload} />
      {keys.value?.length === 0 && (
        <Empty icon="key" title="No keys">
          Every program on this machine can read and write. Create a key to make the server private.
        </Empty>
      )}
      <ul class="cards">
        {keys.value?.map(({ accessKey, admin, limits, lastUsed, ...grants }) => (
          <li key={`${accessKey} ${limits === undefined}`} class="card">
            <div class="row">
              <h2>{accessKey}</h2>
              {admin && <Badge kind="info" label="Admin" />}
              {limits && (
                <Badge
                  kind={hasExpired(limits) ? 'warning' : 'info'}
                  label={hasExpired(limits) ? 'Expired' : 'Limited'}
                />
              )}
              <span class="grow" />
              {accessKey === signedInKey() ? (
                <Badge kind="good" label="Signed in" />
              ) : (
                <button class="critical" onClick={() => askToRevoke(accessKey, keys.reload)}>
                  Revoke<span class="unseen"> {accessKey}</span>
                </button>
              )}
            </div>
            <div class="soft">{limits?.metrics ? 'Metrics only' : describeGrants(grants)}</div>
            {limits && <div class="soft">{describeLimits(limits)}</div>}
            <div class="soft">{lastUsed === null ? 'No use recorded' : `Last used on ${lastUsed}`}</div>
          </li>
        ))}
      </ul>
    </>
  )
}

function askForKey(onCreated: () => void): void {
  const { buckets, hasKeys } = currentSession()
  const usable = namesOf(buckets, 'mayList')
  async function onSubmit(form: FormData): Promise<void> {
    // The page would sign out, and reload before it has shown the secret.
    requireUnchangedHost()
    const role = hasKeys ? textIn(form, 'role') : 'admin'
    const access = { buckets: form.getAll('buckets'), readOnly: role === 'read', admin: role === 'admin' }
    const limits = {
      prefix: textIn(form, 'prefix') || undefined,
      noDelete: role === 'add',
      metrics: role === 'metrics',
      expiresInDays: textIn(form, 'days') === '' ? undefined : Number(textIn(form, 'days')),
    }
    if (!access.admin && !limits.metrics && access.buckets.length === 0)
      throw new Error('Select at least one bucket')
    const key = await postAsking<CreatedKey>({ title: 'Create this key?', action: 'Continue' }, 'keys', {
      accessKey: textIn(form, 'accessKey'),
      ...access,
      ...limits,
    }).catch((error: unknown) => {
      // The key may exist although its secret has not arrived.
      onCreated()
      throw error
    })
    if (key === undefined) return
    if (!hasKeys) setCredentials({ accessKey: key.accessKey, secretKey: key.secretKey })
    // After the form has closed, so that the focus returns to the button that opened it.
    setTimeout(() =>
      openDialog((close) => <NewKey created={key} isForMetrics={limits.metrics} onDone={close} />),
    )
    onCreated()
    void refreshSession()
  }
  const first =
    'The first key is an admin key, and you are signed in with it. From then on, the server requires keys.'
  const fields = (
    <>
      <Field label="Name" name="accessKey" hint="It is also the S3 access key." required />
      {hasKeys && <Permissions />}
      {!hasKeys && <SetupCodeField />}
      {!hasKeys && <p class="message info">{first}</p>}
      {!hasKeys && usable.length > 0 && (
        <Choices label="Buckets" name="buckets" chosen={usable} options={optionsOf(usable)} />
      )}
    </>
  )
  ask('Create key', { action: 'Create', onSubmit }, fields)
}

function namesOf(buckets: readonly BucketView[], right: 'mayList' | 'mayWrite'): string[] {
  return buckets.flatMap((bucket) => (bucket[right] ? bucket.name : []))
}

/** Shows only the fields that the chosen role can have. */
function Permissions(): VNode {
  const [role, setRole] = useState('write')
  const buckets = namesOf(currentSession().buckets, 'mayList')
  // An admin key without buckets cannot take the place of this one.
  const chosen = role === 'admin' ? namesOf(currentSession().buckets, 'mayWrite') : []
  return (
    <>
      <div onChange={({ target }) => setRole((target as HTMLInputElement).value)}>
        <Choices label="Permissions" name="role" chosen="write" options={roles} />
      </div>
      {role !== 'metrics' && buckets.length > 0 && (
        <Choices
          key={role === 'admin'}
          label="Buckets"
          name="buckets"
          chosen={chosen}
          options={optionsOf(buckets)}
        />
      )}
      {role !== 'metrics' && role !== 'admin' && (
        <Field
          label="Prefix"
          name="prefix"
          hint="Optional. The key works only in this folder, such as users/1/, or for a prefix such as thumb_*"
        />
      )}
      {role !== 'admin' && (
        <Field
          label="Days until it expires"
          name="days"
          type="number"
          min={1}
          max={36_500}
          hint="Optional. A key with any limit cannot sign in to the console."
        />
      )}
    </>
  )
}

function askToRevoke(accessKey: string, onRevoked: () => void): void {
  async function onSubmit(): Promise<void> {
    const question = { title: 'Give up this access?', action: 'Continue' }
    const report = await postAsking(question, 'revoke', { accessKey }).finally(onRevoked)
    if (report)
      notify([...report.done, ...report.warnings].join('. '), { isError: report.warnings.length > 0 })
  }
  const effect = <p>Requests and presigned links that use it fail from now on. This cannot be undone.</p>
  ask(`Revoke key ${accessKey}?`, { action: 'Revoke', kind: 'destructive', onSubmit }, effect)
}

type Limits = NonNullable<Key['limits']>

function hasExpired({ expiresAtMs = Number.POSITIVE_INFINITY }: Limits): boolean {
  return expiresAtMs <= serverTimeMs()
}

function describeLimits(limits: Limits): string {
  const { prefix, noDelete, writeOnly, expiresAtMs } = limits
  return [
    prefix !== '' && `Only the prefix ${formatName(prefix)}`,
    writeOnly === true && 'Only uploads',
    noDelete && 'Never deletes or overwrites',
    expiresAtMs !== undefined &&
      `${hasExpired(limits) ? 'Expired on' : 'Valid until'} ${formatTime(expiresAtMs)}`,
  ]
    .filter(Boolean)
    .join(' · ')
}

function describeGrants({ buckets, shards }: Pick<Key, 'buckets' | 'shards'>): VNode | string {
  const grants = [...buckets, ...shards.map((shard) => ({ ...shard, name: `shard ${shard.name}` }))]
  const names = grants.map(({ name, write }) => (write ? name : `${name} (read only)`))
  if (names.length <= grantsShownMax) return names.join(', ') || 'No buckets'
  return (
    <details>
      <summary>{names.length} buckets</summary>
      {names.join(', ')}
    </details>
  )
}

/** Only its button closes it, because the secret cannot be shown again. */
function NewKey(props: { created: CreatedKey; isForMetrics: boolean; onDone: () => void }): VNode {
  const { created, isForMetrics, onDone } = props
  const { accessKey, secretKey } = created
  const warnings = ['Save the secret key now. It is not shown again', ...created.warnings]
  useEvent(window, 'beforeunload', (event) => event.preventDefault())
  const variables = [
    `AWS_ACCESS_KEY_ID=${accessKey}`,
    `AWS_SECRET_ACCESS_KEY=${secretKey}`,
    `AWS_ENDPOINT_URL=${location.origin}`,
    'AWS_REGION=us-east-1',
  ]
  const program =
    "import { S3Client } from '@aws-sdk/client-s3'\nconst s3 = new S3Client({ forcePathStyle: true })"
  return (
    <Dialog title={`Key ${accessKey} was created`}>
      <div class="stack">
        <ReportLines report={{ done: [], warnings }} />
        <CopyField label="Secret key" text={secretKey} />
        {isForMetrics ? (
          <p>
            Give the name and the secret key to Prometheus, as the user and the password for{' '}
            <code>/-/metrics</code>.
          </p>
        ) : (
          <>
            <CopyField label="Environment variables" text={variables.join('\n')}>
              <small>The AWS CLI and the SDKs read these.</small>
            </CopyField>
            <CopyField label="Node.js client" text={program} />
          </>
        )}
        <div class="row actions">
          <Button kind="primary" label="Done" onClick={onDone} />
        </div>
      </div>
    </Dialog>
  )
}
