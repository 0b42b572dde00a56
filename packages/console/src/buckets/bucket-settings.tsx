// One form for each `backpack-cluster bucket` command. The CSS classes `when-…` show fields only beside the choice that uses them.
import type { ComponentChildren, VNode } from 'preact'
import { useState } from 'preact/hooks'
import { FormDialog } from '../components/dialog.js'
import { Choices, Field, Form, listIn, textIn } from '../components/form.js'
import { Empty, Heading } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { BucketKeys } from '../keys/bucket-keys.js'
import { hrefOf, navigate } from '../route.js'
import { postJson, send } from '../server/requests.js'
import type { BucketView, Report } from '../server/responses.js'
import { useSession } from '../session.js'
import { Exposure } from './bucket-list.js'

interface Props {
  readonly bucket: BucketView
}

const imageTypes = [
  ...['jpeg', 'png', 'gif', 'webp', 'avif', 'heic', 'tiff', 'bmp', 'jxl'].map(
    (name) => [`image/${name}`, name.toUpperCase()] as const,
  ),
  ['image/x-icon', 'ICO'],
  ['image/svg+xml', 'SVG'],
] as const

export function BucketSettings({ bucket }: Props): VNode {
  const { mayManageKeys, hasKeys } = useSession()
  const { name, origins, etags, shards } = bucket
  return (
    <div class="narrow">
      <Heading
        title={`Settings of ${name}`}
        content={
          <>
            <a href={hrefOf({ bucket: name })}>{name}</a> / Settings
          </>
        }
      >
        <Exposure bucket={bucket} />
      </Heading>
      {!bucket.mayManage && (
        <Empty icon="key" title="Your key cannot change these settings">
          Sign in with an admin key.
        </Empty>
      )}
      {bucket.mayManage && (
        <>
          {bucket.isOpen ? (
            <p class="message warning">
              <span>
                Everyone who can reach the server can read and write this bucket.{' '}
                <a href={hrefOf({ view: 'keys' })}>Give it a key</a> to make it private.
              </span>
            </p>
          ) : (
            <>
              <PublicObjects bucket={bucket} />
              <PublicVariants bucket={bucket} />
            </>
          )}
          {mayManageKeys && hasKeys && <BucketKeys bucket={bucket} />}
          <AcceptedFiles bucket={bucket} />
          <Setting
            bucket={bucket}
            name="cors"
            title="Cross-origin requests"
            read={(form) => ({ origins: listIn(form, 'origins') })}
          >
            <Field
              label="Allowed origins"
              name="origins"
              lines={origins}
              hint="One per line, such as https://example.com. Saving replaces all CORS rules with one that allows every method."
            />
          </Setting>
          <Setting
            bucket={bucket}
            name="etags"
            title="ETags"
            read={(form) => ({ form: textIn(form, 'form') })}
          >
            <Choices
              label="New objects get"
              name="form"
              chosen={etags}
              options={[
                ['md5', 'Their MD5, which rclone and s3cmd compare'],
                ['opaque', 'An opaque ETag'],
              ]}
            />
          </Setting>
          {shards !== undefined && shards.unused.length > 0 && (
            <Setting
              bucket={bucket}
              name="grow"
              title="Shards"
              read={(form) => ({ shards: form.getAll('shards') })}
            >
              <p class="soft">The bucket uses {shards.used.join(', ')}. A shard cannot be removed again.</p>
              <Choices
                label="Add"
                name="shards"
                chosen={[]}
                options={shards.unused.map((id) => [id, `Shard ${id}`])}
              />
            </Setting>
          )}
          <DeleteBucket bucket={bucket} />
        </>
      )}
    </div>
  )
}

interface SettingProps extends Props {
  readonly name: string
  readonly title: string
  /** Returns the arguments of the command. */
  readonly read: (form: FormData) => object
  readonly children: ComponentChildren
}

function Setting({ bucket, name, title, read, children }: SettingProps): VNode {
  const { refresh } = useSession()
  const save = (form: FormData) =>
    postJson<Report>('setting', { bucket: bucket.name, name }, read(form)).finally(() => void refresh())
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      <Form action="Save" onSubmit={save}>
        {children}
      </Form>
    </section>
  )
}

function PublicObjects({ bucket }: Props): VNode {
  const { publicObjects } = bucket
  const chosen = publicObjects.includes('*') ? 'all' : publicObjects.length > 0 ? 'some' : 'none'
  const read = (form: FormData) => ({
    objects: { all: ['*'], some: listIn(form, 'objects') }[textIn(form, 'mode')] ?? [],
  })
  return (
    <Setting bucket={bucket} name="allow" title="Public access" read={read}>
      <Choices
        label="Without a key, anyone can read"
        name="mode"
        chosen={chosen}
        options={[
          ['none', 'Nothing'],
          ['some', 'Some folders'],
          ['all', 'Every object, with its metadata and GPS position'],
        ]}
      />
      <div class="when-some">
        <Field
          label="Public folders"
          name="objects"
          lines={publicObjects.filter((each) => each !== '*')}
          hint="One per line, with a final *, such as public/*"
        />
      </div>
    </Setting>
  )
}

function PublicVariants({ bucket }: Props): VNode {
  const {
    variants = [],
    widths = [],
    qualities = [],
    ratios = [],
    prefixes = [],
  } = bucket.publicVariants ?? {}
  const chosen =
    bucket.publicVariants === undefined ? 'off' : variants.length + widths.length > 0 ? 'some' : 'signed'
  function read(form: FormData): object {
    const mode = textIn(form, 'mode')
    const fields = mode === 'some' ? form : new FormData()
    const lists = ['widths', 'qualities', 'ratios'].map(
      (name) => [name, listIn(fields, name, /[\s,]/)] as const,
    )
    const lines = { variants: listIn(fields, 'variants'), prefix: listIn(fields, 'prefix') }
    return { ...Object.fromEntries(lists), ...lines, off: mode === 'off', signedOnly: mode === 'signed' }
  }
  return (
    <Setting bucket={bucket} name="variants" title="Image variants" read={read}>
      <Choices
        label="Resized images"
        name="mode"
        chosen={chosen}
        options={[
          ['off', 'Have the access of their originals'],
          ['some', 'Are public in these sizes, and originals stay private'],
          ['signed', 'Are private, and a signed link opens exactly one'],
        ]}
      />
      <div class="when-some">
        <div class="row">
          <Field label="Widths" name="widths" defaultValue={widths.join(', ')} hint="Such as 400, 800" />
          <Field label="Qualities" name="qualities" defaultValue={qualities.join(', ')} hint="Such as 75" />
          <Field
            label="Aspect ratios"
            name="ratios"
            defaultValue={ratios.join(', ')}
            hint="Such as 1:1, 16:9"
          />
        </div>
        <Field
          label="Other variants"
          name="variants"
          lines={variants}
          hint="One per line, such as w=200&h=200&fit=crop"
        />
        <Field
          label="Only in these folders"
          name="prefix"
          lines={prefixes}
          hint="One per line, such as public/. Empty means all."
        />
      </div>
    </Setting>
  )
}

function AcceptedFiles({ bucket }: Props): VNode {
  const {
    types = ['image/jpeg', 'image/png', 'image/webp', 'image/heic'],
    bytesMax,
    pixelsMax,
  } = bucket.acceptedImages ?? {}
  const size =
    bytesMax === undefined ? '' : bytesMax % 2 ** 20 === 0 ? `${bytesMax / 2 ** 20}mb` : String(bytesMax)
  function read(form: FormData): object {
    if (textIn(form, 'mode') === 'all') return { anything: true }
    const [maxSize, maxPixels] = ['maxSize', 'maxPixels'].map((name) => textIn(form, name) || undefined)
    return { anything: false, types: form.getAll('types'), maxSize, maxPixels }
  }
  return (
    <Setting bucket={bucket} name="accept" title="Accepted files" read={read}>
      <Choices
        label="Uploads can be"
        name="mode"
        chosen={bucket.acceptedImages ? 'some' : 'all'}
        options={[
          ['all', 'Any file'],
          ['some', 'Only images, judged by their bytes'],
        ]}
      />
      <div class="when-some">
        <Choices label="Types" name="types" chosen={types} options={imageTypes} />
        <div class="row">
          <Field label="Largest file" name="maxSize" defaultValue={size} hint="Such as 20mb" />
          <Field
            label="Most pixels"
            name="maxPixels"
            defaultValue={String(pixelsMax ?? '')}
            hint="Such as 50000000"
            inputMode="numeric"
          />
        </div>
      </div>
    </Setting>
  )
}

function DeleteBucket({ bucket: { name } }: Props): VNode {
  const { refresh } = useSession()
  const [isAsking, setAsking] = useState(false)
  async function remove(): Promise<void> {
    await send('DELETE', `/${name}`)
    notify(`Deleted bucket ${name}`)
    navigate({})
    await refresh()
  }
  return (
    <section class="card row">
      <span class="grow soft">Only an empty bucket can be deleted.</span>
      <button type="button" class="critical" onClick={() => setAsking(true)}>
        Delete bucket
      </button>
      {isAsking && (
        <FormDialog
          title={`Delete bucket ${name}?`}
          action="Delete"
          isDestructive
          onClose={() => setAsking(false)}
          onSubmit={remove}
        >
          <p>Its settings are lost, and its deleted objects can no longer be restored here.</p>
        </FormDialog>
      )}
    </section>
  )
}
