// The lifecycle rules and the webhook of a bucket, to read. S3 and `bucket notify` change them.
import type { VNode } from 'preact'
import { Badge, Failure } from '../components/layout.js'
import { countOf, formatBytes, formatDay } from '../format.js'
import { BucketEvents } from '../health/events-card.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { BucketRules, RuleView } from '../server/responses.js'

const everyMs = 15_000

export function RuleCards({ bucket }: { bucket: string }): VNode {
  const load = (signal: AbortSignal) => getJson<BucketRules>('rules', { query: { bucket }, signal })
  const { value, error, reload } = useLoad(load, everyMs)
  if (value === undefined) return <Failure message={error} onRetry={reload} />
  const { lifecycle, webhook } = value
  return (
    <>
      <section class="card rules" aria-label="Lifecycle rules">
        <h2>Lifecycle rules</h2>
        {lifecycle.map((rule) => (
          <p>
            <strong>{rule.id}</strong> {!rule.enabled && <Badge kind="warning" label="Disabled" />}
            <br />
            {effectOf(rule)}
          </p>
        ))}
        <p class="soft">
          {lifecycle.length === 0 && 'There are none. '}An S3 client sets them, for example with{' '}
          <code>aws s3api put-bucket-lifecycle-configuration</code>.
        </p>
      </section>
      {webhook && <Webhook {...webhook} />}
      {webhook?.target && <BucketEvents bucket={bucket} />}
    </>
  )
}

function Webhook({ command, target }: NonNullable<BucketRules['webhook']>): VNode {
  const facts = target && {
    Receiver: <code>{target.receiver}</code>,
    Events: `Objects that are ${target.kinds.join(' or ')}`,
    Prefix: target.prefix && <code>{target.prefix}</code>,
    Suffix: target.suffix && <code>{target.suffix}</code>,
    Format: target.format === 's3' ? 'S3' : 'MinIO',
    Security: `Signed${target.hasAuthorization ? ', with the header Authorization' : ''}`,
  }
  return (
    <section class="card rules" aria-label="Webhook">
      <h2>Webhook</h2>
      {facts && (
        <dl>{Object.entries(facts).map(([name, fact]) => fact && [<dt>{name}</dt>, <dd>{fact}</dd>])}</dl>
      )}
      <p class="soft">
        {target ? 'The secret and the path of the URL are not shown. Change it' : 'There is none. Add one'}{' '}
        with <code>{command}</code>.
      </p>
    </section>
  )
}

function effectOf(rule: RuleView): string {
  const {
    prefix,
    tags = [],
    sizeAboveBytes,
    sizeBelowBytes,
    expireAfterDays,
    expireAtMs,
    abortAfterDays,
  } = rule
  const ofPrefix = prefix && `whose key begins with “${prefix}”`
  const conditions = [
    ofPrefix,
    ...tags.map(({ key, value }) => `with the tag ${key}=${value}`),
    sizeAboveBytes !== undefined && `larger than ${formatBytes(sizeAboveBytes)}`,
    sizeBelowBytes !== undefined && `smaller than ${formatBytes(sizeBelowBytes)}`,
  ].filter(Boolean)
  const objects = conditions.length === 0 ? 'all objects' : `objects ${conditions.join(', ')}`
  const effects = [
    expireAfterDays !== undefined && `After ${countOf(expireAfterDays, 'day')}, it deletes ${objects}.`,
    expireAtMs !== undefined && `From ${formatDay(expireAtMs)} on, it deletes ${objects}.`,
    abortAfterDays !== undefined &&
      `Unfinished uploads ${ofPrefix ? `${ofPrefix} ` : ''}end within ${countOf(abortAfterDays, 'day')}.`,
  ].filter(Boolean)
  return (
    effects.join(' ') || 'It has no effect, because a bucket has no noncurrent versions or delete markers.'
  )
}
