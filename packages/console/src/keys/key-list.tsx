import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { CopyField } from '../components/copy-field.js'
import { Dialog, FormDialog } from '../components/dialog.js'
import { Choices, Field, ReportLines, textIn } from '../components/form.js'
import { Empty, Failure, Heading } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { useLoad } from '../hooks.js'
import { getJson, postJson, setCredentials, signedInKey } from '../server/requests.js'
import type { CreatedKey, Key, Report } from '../server/responses.js'
import { useSession } from '../session.js'

export function KeyList(): VNode {
  const { buckets, hasKeys, mayManageKeys, refresh } = useSession()
  const keys = useLoad((signal) => getJson<Key[]>('keys', { signal }), [])
  const [isCreating, setCreating] = useState(false)
  const [created, setCreated] = useState<CreatedKey>()
  const [revoked, setRevoked] = useState<string>()
  const usable = buckets.filter(({ mayList }) => mayList).map(({ name }) => name)

  async function create(form: FormData): Promise<void> {
    const role = hasKeys ? textIn(form, 'role') : 'admin'
    const request = {
      accessKey: textIn(form, 'accessKey'),
      buckets: form.getAll('buckets'),
      readOnly: role === 'read',
      admin: role === 'admin',
    }
    const key = await postJson<CreatedKey>('keys', {}, request)
    if (!hasKeys) setCredentials({ accessKey: key.accessKey, secretKey: key.secretKey })
    setCreated(key)
    keys.reload()
    void refresh()
  }

  async function revoke(): Promise<void> {
    const { done, warnings } = await postJson<Report>('revoke', {}, { accessKey: revoked })
    notify([...done, ...warnings].join('. '), { isError: warnings.length > 0 })
    keys.reload()
  }

  return (
    <>
      <Heading title="Keys">
        {mayManageKeys && (
          <button type="button" class="primary" onClick={() => setCreating(true)}>
            Create key
          </button>
        )}
      </Heading>
      {keys.error !== undefined && <Failure message={keys.error} onRetry={keys.reload} />}
      {keys.value?.length === 0 && (
        <Empty icon="key" title="No keys">
          Every program on this machine can read and write. Create a key to make the server private.
        </Empty>
      )}
      {keys.value !== undefined && keys.value.length > 0 && (
        <ul class="cards">
          {keys.value.map((key) => (
            <li key={key.accessKey} class="card">
              <div class="row">
                <h2>{key.accessKey}</h2>
                {key.admin && <span class="badge info">Admin</span>}
                <span class="grow" />
                {key.accessKey === signedInKey() ? (
                  <span class="badge good">Signed in</span>
                ) : (
                  <button
                    type="button"
                    class="critical"
                    aria-label={`Revoke ${key.accessKey}`}
                    onClick={() => setRevoked(key.accessKey)}
                  >
                    Revoke
                  </button>
                )}
              </div>
              <p class="soft">{describeGrants(key)}</p>
            </li>
          ))}
        </ul>
      )}
      {isCreating && (
        <FormDialog title="Create key" action="Create" onClose={() => setCreating(false)} onSubmit={create}>
          <Field label="Name" name="accessKey" hint="It is also the S3 access key." required />
          {hasKeys ? (
            <Choices
              label="Permissions"
              name="role"
              chosen="write"
              options={[
                ['read', 'Read only'],
                ['write', 'Read and write'],
                ['admin', 'Admin: also manage buckets and keys'],
              ]}
            />
          ) : (
            <p class="message info">
              The first key is an admin key, and you are signed in with it. From then on, the server requires
              keys.
            </p>
          )}
          {usable.length > 0 && (
            <Choices
              label="Buckets"
              name="buckets"
              chosen={hasKeys ? [] : usable}
              options={usable.map((name) => [name, name])}
            />
          )}
        </FormDialog>
      )}
      {created !== undefined && <NewKey created={created} onClose={() => setCreated(undefined)} />}
      {revoked !== undefined && (
        <FormDialog
          title={`Revoke key ${revoked}?`}
          action="Revoke"
          isDestructive
          onClose={() => setRevoked(undefined)}
          onSubmit={revoke}
        >
          <p>Requests and presigned links that use it fail from now on. This cannot be undone.</p>
        </FormDialog>
      )}
    </>
  )
}

function describeGrants({ buckets, shards }: Key): string {
  const grants = [...buckets, ...shards.map((shard) => ({ ...shard, name: `shard ${shard.name}` }))]
  return grants.map(({ name, write }) => (write ? name : `${name} (read only)`)).join(', ') || 'No buckets'
}

function NewKey({
  created: { accessKey, secretKey, warnings },
  onClose,
}: {
  created: CreatedKey
  onClose: () => void
}): VNode {
  const variables = [
    `AWS_ACCESS_KEY_ID=${accessKey}`,
    `AWS_SECRET_ACCESS_KEY=${secretKey}`,
    `AWS_ENDPOINT_URL=${location.origin}`,
    'AWS_REGION=us-east-1',
  ]
  const program =
    "import { S3Client } from '@aws-sdk/client-s3'\nconst s3 = new S3Client({ forcePathStyle: true })"
  return (
    <Dialog title={`Key ${accessKey} was created`} onClose={onClose}>
      <div class="stack">
        <ReportLines
          report={{ done: [], warnings: ['Save the secret key now. It is not shown again', ...warnings] }}
        />
        <CopyField label="Secret key" text={secretKey} />
        <CopyField label="Environment variables" text={variables.join('\n')} rows={4}>
          <small>The AWS CLI and the SDKs read these.</small>
        </CopyField>
        <CopyField label="Node.js client" text={program} rows={2} />
        <div class="row actions">
          <button type="button" class="primary" onClick={onClose}>
            Done
          </button>
        </div>
      </div>
    </Dialog>
  )
}
