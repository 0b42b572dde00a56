// What strangers can read now, and one choice among all kinds of public access.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Dialog, openDialog } from '../components/dialog.js'
import { Choices, Field, Form, listIn, ReportLines, textIn } from '../components/form.js'
import { SetupCodeField } from '../keys/setup-code-field.js'
import { postJson } from '../server/requests.js'
import type { BucketView, Report } from '../server/responses.js'
import { currentSession, refreshSession } from '../session.js'
import { MarkPicker } from './mark-picker.js'

const modes = {
  none: 'Nothing',
  signed: 'Only the one resized image that a signed link names',
  variants: 'Resized images in some sizes, but no originals',
  folders: 'Some folders',
  all: 'Every object, with its metadata and GPS position',
  acls: 'Only objects with the ACL public-read',
  kept: 'Objects that are public now, and new ones with the ACL public-read',
}

type Mode = keyof typeof modes

export function PublicAccess({ bucket }: { bucket: BucketView }): VNode {
  const [mode, setMode] = useState(modeOf(bucket))
  const offered = offeredModes(bucket)
  const options = Object.fromEntries(offered.map((each) => [each, modes[each]]))
  const folders = bucket.publicObjects.filter((each) => each !== '*')
  return (
    <section class="card" aria-label="Public access">
      <h2>Public access</h2>
      <div class="stack">
        <p>{bucket.publicText}.</p>
        {offered.includes(modeOf(bucket)) && (
          <Form action="Save" onSubmit={(form) => save(bucket, requestOf(bucket, mode, form))}>
            <div onChange={({ target }) => setMode((target as HTMLInputElement).value as Mode)}>
              <Choices label="Without a key, anyone can read" name="mode" chosen={mode} options={options} />
            </div>
            {mode === 'folders' && (
              <Field
                label="Public folders"
                name="objects"
                lines={folders}
                hint="One per line, such as public/*"
              />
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
    prefixes = [],
  } = bucket.publicVariants ?? {}
  return (
    <>
      <div class="row">
        <Field label="Widths" name="widths" defaultValue={widths.join(', ')} hint="Such as 400, 800" />
        <Field label="Qualities" name="qualities" defaultValue={qualities.join(', ')} hint="Such as 75" />
        <Field label="Aspect ratios" name="ratios" defaultValue={ratios.join(', ')} hint="Such as 16:9" />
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
  const lists = ['widths', 'qualities', 'ratios'].map((name) => [name, listIn(form, name, /[\s,]/)] as const)
  // Only an edit of the field is sent, so that an outdated page cannot remove the watermark.
  const typed = textIn(form, 'mark')
  const mark = typed === requiredMark ? undefined : typed || false
  const variants = listIn(form, 'variants')
  return ['variants', { ...Object.fromEntries(lists), variants, prefix, mark, off: false, signedOnly: false }]
}

async function save(bucket: BucketView, [name, args]: [string, object]): Promise<Report> {
  const accepted: string[] = []
  try {
    for (;;) {
      const report = await postJson<Report>(
        'setting',
        { ...args, accepted },
        { query: { bucket: bucket.name, name } },
      )
      if (report.questions === undefined) return report
      if (!(await askToAccept(report.questions))) return { done: [], warnings: ['Nothing was changed'] }
      accepted.push(...report.questions)
    }
  } finally {
    void refreshSession()
  }
}

function askToAccept(warnings: readonly string[]): Promise<boolean> {
  return new Promise((resolve) =>
    openDialog((close) => {
      function answer(isAccepted: boolean): void {
        close()
        resolve(isAccepted)
      }
      return (
        <Dialog title="Change public access?" onClose={() => answer(false)}>
          <Form
            action="Change"
            kind="destructive"
            onCancel={() => answer(false)}
            onSubmit={async () => answer(true)}
          >
            <ReportLines report={{ done: [], warnings }} />
          </Form>
        </Dialog>
      )
    }),
  )
}
