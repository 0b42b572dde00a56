// A folder of a bucket: its path, its search, its grid, and what can be done in it.
import type { VNode } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { Exposure } from '../buckets/bucket-list.js'
import { FormDialog } from '../components/dialog.js'
import { Field } from '../components/form.js'
import { Empty, Failure, Heading, Icon } from '../components/layout.js'
import { useChanges } from '../hooks.js'
import { hrefOf, navigate, type Route } from '../route.js'
import { listPage } from '../server/objects.js'
import type { BucketView } from '../server/responses.js'
import { useSession } from '../session.js'
import { Details } from './details.js'
import { DropTarget } from './drop-target.js'
import { Grid } from './grid.js'
import { Listing } from './listing.js'
import { objectChanges, restoreObject } from './object-changes.js'
import { Tile } from './tile.js'
import { uploads } from './uploads.js'

interface Props {
  readonly bucket: BucketView
  readonly route: Route
}

const searchAfterMs = 200

export function Folder({ bucket, route }: Props): VNode {
  const { name, mayList, mayManage } = bucket
  const { folder = '' } = route
  const parts = folder.split('/').slice(0, -1)
  const path = [name, ...parts].map((part, depth) => {
    const href = hrefOf({
      bucket: name,
      folder: parts
        .slice(0, depth)
        .map((each) => `${each}/`)
        .join(''),
    })
    return depth === parts.length ? (
      <bdi>{part}</bdi>
    ) : (
      <>
        <a href={href}>
          <bdi>{part}</bdi>
        </a>{' '}
        /{' '}
      </>
    )
  })
  return (
    <>
      <Heading title={parts.at(-1) ?? name} content={path}>
        <Exposure bucket={bucket} />
        {mayManage && (
          <a class="button" href={hrefOf({ view: 'settings', bucket: name })}>
            Settings
          </a>
        )}
      </Heading>
      {mayList ? (
        <Contents bucket={bucket} route={route} />
      ) : (
        <Empty icon="key" title="Your key cannot read this bucket">
          Sign in with one of its keys, or create one with{' '}
          <code>backpack-cluster key create NAME --bucket {name}</code>.
        </Empty>
      )}
    </>
  )
}

function Contents({ bucket, route }: Props): VNode {
  const { name, mayWrite } = bucket
  const { folder = '', search = '', object } = route
  const { refresh } = useSession()
  const listing = useMemo(() => new Listing((token) => listPage(name, folder + search, token)), [search])
  useChanges(listing)
  useEffect(() => {
    const reload = () => void listing.reload()
    objectChanges.addEventListener('change', reload)
    return () => objectChanges.removeEventListener('change', reload)
  }, [listing])
  // The key or the bucket may be gone.
  useEffect(() => void (listing.error !== undefined && refresh()), [listing.error])
  const isEmpty = listing.entries.length === 0 && !listing.hasLater && !listing.hasEarlier
  const toStart = () => void listing.reload('from the start').then(() => setTimeout(() => scrollTo(0, 0)))
  return (
    <>
      <div class="row toolbar">
        <Search route={route} />
        {mayWrite && <Actions bucket={name} folder={folder} />}
      </div>
      {listing.hasEarlier && (
        <button type="button" class="to-start" onClick={toStart}>
          Back to the start
        </button>
      )}
      {isEmpty && search !== '' && (
        <Empty icon="photo" title={`No name begins with “${search}”`}>
          The search is case-sensitive, and looks only at the start of names in this folder.
        </Empty>
      )}
      {isEmpty && search === '' && (
        <Empty icon="photo" title="No photos yet">
          {mayWrite && 'Drop photos or folders here, or choose Upload.'}
        </Empty>
      )}
      <Grid key={search} listing={listing} tileOf={(entry) => <Tile entry={entry} route={route} />} />
      {listing.error !== undefined && (
        <div class="at-bottom">
          <Failure message={listing.error} onRetry={() => void listing.reload()} />
        </div>
      )}
      {listing.error === undefined && listing.hasLater && <p class="soft centred">Loading …</p>}
      {mayWrite && <DropTarget bucket={name} folder={folder} />}
      {object !== undefined && (
        <Details bucket={bucket} route={route} objectKey={object} entries={listing.entries} />
      )}
    </>
  )
}

function Search({ route }: { route: Route }): VNode {
  const { bucket, folder, search = '' } = route
  const [text, setText] = useState(search)
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => void (document.activeElement !== input.current && setText(search)), [search])
  useEffect(() => {
    if (text === search) return undefined
    const timer = setTimeout(
      () => navigate({ bucket, folder, search: text }, { replace: true }),
      searchAfterMs,
    )
    return () => clearTimeout(timer)
  }, [text])
  const label = 'Search by the start of a name'
  return (
    <input
      ref={input}
      class="grow"
      type="search"
      aria-label={label}
      placeholder={label}
      autocapitalize="none"
      value={text}
      onInput={(event) => setText(event.currentTarget.value)}
    />
  )
}

function Actions({ bucket, folder }: { bucket: string; folder: string }): VNode {
  const [dialog, setDialog] = useState<'folder' | 'restore'>()
  const picker = useRef<HTMLInputElement>(null)
  const close = () => setDialog(undefined)
  const keyIn = (form: FormData) => folder + (form.get('name') as string)
  function upload({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    uploads.add([...(input.files ?? [])].map((file) => ({ bucket, key: folder + file.name, file })))
    input.value = ''
  }
  const openFolder = async (form: FormData) => navigate({ bucket, folder: keyIn(form).replace(/\/?$/, '/') })
  return (
    <div class="row">
      <button type="button" onClick={() => setDialog('restore')}>
        Restore
      </button>
      <button type="button" onClick={() => setDialog('folder')}>
        New folder
      </button>
      <button type="button" class="primary" onClick={() => picker.current?.click()}>
        <Icon name="upload" />
        Upload
      </button>
      <input ref={picker} type="file" multiple hidden onChange={upload} />
      {dialog === 'folder' && (
        <FormDialog title="New folder" action="Open" onClose={close} onSubmit={openFolder}>
          <Field label="Name" name="name" hint="A folder exists as long as it has an object." required />
        </FormDialog>
      )}
      {dialog === 'restore' && (
        <FormDialog
          title="Restore a deleted object"
          action="Restore"
          onClose={close}
          onSubmit={(form) => restoreObject(bucket, keyIn(form))}
        >
          <Field
            label="Name"
            name="name"
            hint="Its exact name in this folder. Without --keep-deleted, this works only until its space is reclaimed."
            required
          />
        </FormDialog>
      )}
    </div>
  )
}
