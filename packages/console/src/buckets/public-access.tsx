// What strangers can read now, and one choice among all kinds of public access.
import { Fragment, type VNode } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { declined, postAsking } from '../components/dialog.js'
import { Choices, Field, Form, listIn, textIn } from '../components/form.js'
import { formatNames, formatPrefix } from '../format.js'
import { SetupCodeField } from '../keys/setup-code-field.js'
import type { BucketView, Report } from '../server/responses.js'
import { currentSession, refreshSession } from '../session.js'
import { MarkPicker } from './mark-picker.js'

const modes = {
  none: 'Nothing',
  signed: 'Only the one variant that a signed link names',
  variants: 'Variants in some sizes, but no originals',
  folders: 'Some folders',
  all: 'Every object, with its metadata and GPS position',
  acls: 'Only objects with the ACL public-read',
  kept: 'Objects that are public now, and new ones with the ACL public-read',
}

const folderHint = 'One per line, such as public/. For names that only begin alike, end with a star: thumb_*'

type Mode = keyof typeof modes

export function PublicAccess({ bucket }: { bucket: BucketView }): VNode {
  const [mode, setMode] = useState(modeOf(bucket))
  // Another client may change the access. The fields then begin again with what is stored.
  const stored = JSON.stringify([
    modeOf(bucket),
    bucket.publicObjects,
    bucket.publicVariants,
    bucket.requiredMark,
  ])
  useLayoutEffect(() => setMode(modeOf(bucket)), [stored])
  const offered = offeredModes(bucket)
  const options = Object.fromEntries(offered.map((each) => [each, modes[each]]))
  const folders = bucket.publicObjects.flatMap((each) =>
    /.\*$/s.test(each) ? formatPrefix(each.slice(0, -1)) : [],
  )
  const singleKeys = bucket.publicObjects.filter((each) => !each.endsWith('*'))
  return (
    <section class="card" aria-label="Public access">
      <h2>Public access</h2>
      <div class="stack">
        <p>{bucket.publicText}.</p>
        {offered.includes(modeOf(bucket)) && (
          <Form action="Save" onSubmit={(form) => save(bucket, mode, form)}>
            <Fragment key={stored}>
              <div onChange={({ target }) => setMode((target as HTMLInputElement).value as Mode)}>
                <Choices
                  label="Without a key, anyone can read"
                  name="mode"
                  chosen={modeOf(bucket)}
                  options={options}
                />
              </div>
              {mode === 'folders' && (
                <Field label="Public folders" name="objects" lines={folders} hint={folderHint} />
              )}
              {mode === 'folders' && singleKeys.length > 0 && (
                <p class="message warning">
                  These are single keys, not folders, and saving makes them private: {formatNames(singleKeys)}
                </p>
              )}
              {mode === 'variants' && <VariantFields bucket={bucket} />}
              {mode === 'kept' && (
                <Field
                  label="Keep only these folders public"
                  name="prefix"
                  lines={[]}
                  hint="One per line, such as public/. Empty means all. Earlier uploads stay public even if they asked to be private."
                />
              )}
            </Fragment>
            {!currentSession().hasKeys && <SetupCodeField />}
          </Form>
        )}
      </div>
    </section>
  )
}

function modeOf({ hasObjectAcls, keepsPublic, publicVariants, publicObjects }: BucketView): Mode {
  if (hasObjectAcls) return keepsPublic ? 'kept' : 'acls'
  if (publicVariants)
    return publicVariants.variants.length + publicVariants.widths.length > 0 ? 'variants' : 'signed'
  return publicObjects.includes('*') ? 'all' : publicObjects.length > 0 ? 'folders' : 'none'
}

function offeredModes({ mayList, keepsPublic, publicObjects }: BucketView): Mode[] {
  if (!currentSession().mayManageKeys || !mayList) return ['none', 'folders', 'all']
  const ofAcls: Mode[] = keepsPublic ? ['kept'] : publicObjects.length > 0 ? ['kept', 'acls'] : ['acls']
  return ['none', 'signed', 'variants', 'folders', 'all', ...ofAcls]
}

function VariantFields({ bucket }: { bucket: BucketView }): VNode {
  const {
    variants = [],
    widths = [],
    qualities = [],
    ratios = [],
    crops = [],
    posters,
    prefixes = [],
  } = bucket.publicVariants ?? {}
  return (
    <>
      <div class="row">
        <Field label="Widths" name="widths" defaultValue={widths.join(', ')} hint="Such as 400, 800" />
        <Field label="Qualities" name="qualities" defaultValue={qualities.join(', ')} hint="Such as 75" />
        <Field label="Aspect ratios" name="ratios" defaultValue={ratios.join(', ')} hint="Such as 16:9" />
        <Field label="Crops" name="crops" defaultValue={crops.join(', ')} hint="Such as faces" />
      </div>
      <Choices
        label="Videos"
        name="posters"
        chosen={posters ? ['on'] : []}
        options={{ on: 'Publish their posters too' }}
      />
      <Field
        label="Other variants"
        name="variants"
        lines={variants}
        hint="One per line, such as w=200&h=200&fit=crop"
      />
      <Field
        label="Only in these folders"
        name="prefix"
        lines={prefixes.map(formatPrefix)}
        hint="One per line, such as public/. Empty means all."
      />
      <MarkPicker bucket={bucket.name} required={bucket.requiredMark ?? ''} />
    </>
  )
}

/** The `bucket` command that makes the same change, and its arguments. */
function requestOf({ requiredMark = '' }: BucketView, mode: Mode, form: FormData): [string, object] {
  const prefix = listIn(form, 'prefix')
  if (mode === 'acls' || mode === 'kept') return ['object-acls', { keepPublic: mode === 'kept', prefix }]
  if (mode === 'signed') return ['variants', { off: false, signedOnly: true }]
  if (mode !== 'variants') return ['allow', { objects: mode === 'all' ? ['*'] : listIn(form, 'objects') }]
  const lists = ['widths', 'qualities', 'ratios', 'crops'].map(
    (name) => [name, listIn(form, name, /[\s,]/)] as const,
  )
  // Only an edit of the field is sent, so that an outdated page cannot remove the watermark.
  const typed = textIn(form, 'mark')
  const mark = typed === requiredMark ? undefined : typed || false
  const variants = listIn(form, 'variants')
  return [
    'variants',
    {
      ...Object.fromEntries(lists),
      variants,
      posters: form.has('posters'),
      prefix,
      mark,
      off: false,
      signedOnly: false,
    },
  ]
}

async function save(bucket: BucketView, mode: Mode, form: FormData): Promise<Report> {
  if (mode === 'folders' && listIn(form, 'objects').length === 0)
    throw new Error('Public folders: enter at least one')
  const [name, args] = requestOf(bucket, mode, form)
  const question = { title: 'Change public access?', action: 'Change' }
  return (
    (await postAsking(question, 'setting', args, { bucket: bucket.name, name }).finally(refreshSession)) ??
    declined
  )
}
