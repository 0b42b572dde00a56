// One form for each `backpack-cluster bucket` command. Fields in `when-some` show only beside the choice that uses them.
import { type ComponentChildren, Fragment, type VNode } from 'preact'
import { ask } from '../components/dialog.js'
import { Choices, Field, Form, listIn, optionsOf, textIn } from '../components/form.js'
import { Button, Empty, Heading, Link } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { formatNames, messageOf } from '../format.js'
import { BucketKeys } from '../keys/bucket-keys.js'
import { SetupCodeField } from '../keys/setup-code-field.js'
import { navigate } from '../route.js'
import { getJson, postJson, send } from '../server/requests.js'
import type { BucketRules, BucketView, Report } from '../server/responses.js'
import { currentSession, refreshSession } from '../session.js'
import { Exposure } from './bucket-list.js'
import { PublicAccess } from './public-access.js'
import { RuleCards } from './rule-cards.js'

interface Setting {
  readonly command: string
  readonly title: string
  readonly fields: ComponentChildren
  /** When this changes, the fields begin again. */
  readonly stored: unknown
  /** Returns the arguments of the command. */
  readonly read: (form: FormData) => object
}

const rasterTypes = ['jpeg', 'png', 'gif', 'webp', 'avif', 'heic', 'tiff', 'bmp', 'jxl']
const imageTypes = {
  ...Object.fromEntries(rasterTypes.map((name) => [`image/${name}`, name.toUpperCase()])),
  'image/x-icon': 'ICO',
  'image/svg+xml': 'SVG',
  'video/mp4': 'MP4',
  'video/quicktime': 'QuickTime',
}

export function BucketSettings({ bucket }: { bucket: BucketView }): VNode {
  const { name, mayManage } = bucket
  return (
    <div class="narrow">
      <Heading
        title={`Settings of ${name}`}
        content={[<Link to={{ bucket: name }} label={name} />, ' / Settings']}
      >
        <Exposure bucket={bucket} />
      </Heading>
      {mayManage ? (
        <Forms bucket={bucket} />
      ) : (
        <Empty icon="key" title="Your key cannot change these settings">
          Sign in with an admin key.
        </Empty>
      )}
    </div>
  )
}

function Forms({ bucket }: { bucket: BucketView }): VNode {
  const { mayManageKeys, hasKeys } = currentSession()
  function formOf(describe: (bucket: BucketView) => Setting): VNode {
    const { command, title, fields, stored, read } = describe(bucket)
    const query = { bucket: bucket.name, name: command }
    const save = (form: FormData) =>
      postJson<Report>('setting', read(form), { query }).finally(refreshSession)
    return (
      <section class="card" aria-label={title}>
        <h2>{title}</h2>
        <Form action="Save" onSubmit={save}>
          <Fragment key={JSON.stringify([stored])}>{fields}</Fragment>
          {!hasKeys && command !== 'cors' && <SetupCodeField />}
        </Form>
      </section>
    )
  }
  return (
    <>
      {bucket.isOpen && (
        <p class="message warning">
          <span>
            Everyone who can reach the server can read and write this bucket.{' '}
            <Link to={{ view: 'keys' }} label="Give it a key" /> to make it private.
          </span>
        </p>
      )}
      {!bucket.isOpen && <PublicAccess key={bucket.name} bucket={bucket} />}
      {mayManageKeys && hasKeys && <BucketKeys bucket={bucket} />}
      <RuleCards bucket={bucket.name} />
      {formOf(crossOrigin)}
      {mayManageKeys && [acceptedFiles, quota, etagForm].map(formOf)}
      {mayManageKeys && Boolean(bucket.shards?.unused.length) && formOf(moreShards)}
      <section class="card row">
        <span class="grow soft">Only an empty bucket can be deleted.</span>
        <Button
          kind="critical"
          label="Delete bucket"
          onClick={() =>
            void askToDelete(bucket.name).catch((error: unknown) =>
              notify(messageOf(error), { isError: true }),
            )
          }
        />
      </section>
    </>
  )
}

function acceptedFiles({ acceptedImages }: BucketView): Setting {
  const usualTypes = ['image/jpeg', 'image/png', 'image/webp', 'image/heic']
  const { types = usualTypes, bytesMax, pixelsMax = '' } = acceptedImages ?? {}
  const size = sizeText(bytesMax)
  const modes = { all: 'Any file', some: 'Only images, judged by their bytes' }
  const fields = [
    <Choices label="Uploads can be" name="mode" chosen={acceptedImages ? 'some' : 'all'} options={modes} />,
    <div class="when-some">
      <Choices label="Types" name="types" chosen={types} options={imageTypes} />
      <div class="row">
        <Field label="Largest file" name="maxSize" defaultValue={size} hint="Such as 20mb" />
        <Field label="Most pixels" name="maxPixels" defaultValue={`${pixelsMax}`} hint="Such as 50000000" />
      </div>
    </div>,
  ]
  function read(form: FormData): object {
    if (textIn(form, 'mode') === 'all') return { anything: true }
    const [maxSize, maxPixels] = ['maxSize', 'maxPixels'].map((name) => textIn(form, name) || undefined)
    return { anything: false, types: form.getAll('types'), maxSize, maxPixels }
  }
  return { command: 'accept', title: 'Accepted files', fields, stored: acceptedImages, read }
}

function quota({ quotaBytes }: BucketView): Setting {
  const hint =
    'Such as 500gb. Further uploads are refused, and a warning comes at 90 %. Leave it empty for no quota.'
  const fields = (
    <Field label="Largest size of the bucket" name="size" defaultValue={sizeText(quotaBytes)} hint={hint} />
  )
  return {
    command: 'quota',
    title: 'Quota',
    stored: quotaBytes,
    fields,
    read: (form) => ({ size: textIn(form, 'size') || undefined }),
  }
}

/** In the largest unit that is exact. */
function sizeText(bytes: number | undefined): string {
  if (!bytes) return ''
  const power = [4, 3, 2, 1].find((each) => bytes % 1024 ** each === 0)
  return power === undefined
    ? String(bytes)
    : `${bytes / 1024 ** power}${['kb', 'mb', 'gb', 'tb'][power - 1]}`
}

function crossOrigin({ origins }: BucketView): Setting {
  const hint =
    'One per line, such as https://example.com. Saving replaces all CORS rules with one that allows every method.'
  const fields = <Field label="Allowed origins" name="origins" lines={origins} hint={hint} />
  const read = (form: FormData) => ({ origins: listIn(form, 'origins') })
  return { command: 'cors', title: 'Cross-origin requests', fields, stored: origins, read }
}

function etagForm({ etags }: BucketView): Setting {
  const forms = { md5: 'Their MD5, which rclone and s3cmd compare', opaque: 'An opaque ETag' }
  const fields = <Choices label="New objects get" name="form" chosen={etags} options={forms} />
  return {
    command: 'etags',
    title: 'ETags',
    fields,
    stored: etags,
    read: (form) => ({ form: textIn(form, 'form') }),
  }
}

function moreShards({ shards: { used, unused } = { used: [], unused: [] } }: BucketView): Setting {
  const fields = [
    <p class="soft">The bucket uses {used.join(', ')}. A shard cannot be removed again.</p>,
    <Choices label="Add" name="shards" chosen={[]} options={optionsOf(unused, 'Shard ')} />,
  ]
  return {
    command: 'grow',
    title: 'Shards',
    fields,
    stored: used,
    read: (form) => ({ shards: form.getAll('shards') }),
  }
}

async function askToDelete(name: string): Promise<void> {
  const { endingKeys = [] } = await getJson<BucketRules>('rules', { query: { bucket: name } })
  async function onSubmit(): Promise<void> {
    await send('DELETE', `/${name}`).finally(() => void refreshSession())
    notify(`Deleted bucket ${name}`)
    navigate({})
  }
  const effect = [
    <p>Its settings are lost, and its deleted objects can no longer be restored here.</p>,
    endingKeys.length > 0 && (
      <p class="message warning">
        These keys have no other bucket, and end with it: {formatNames(endingKeys)}.
      </p>
    ),
  ]
  ask(`Delete bucket ${name}?`, { action: 'Delete', kind: 'destructive', onSubmit }, effect)
}
