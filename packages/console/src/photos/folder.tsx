// A folder of a bucket: its path, its search, its grid, and what can be done in it.
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { Exposure } from '../buckets/bucket-list.js'
import { ask } from '../components/dialog.js'
import { Field } from '../components/form.js'
import { Button, Empty, Failure, focusHeading, Heading, Link } from '../components/layout.js'
import { formatName } from '../format.js'
import { useChanges, useEvent } from '../hooks.js'
import { currentRoute, navigate, type Route } from '../route.js'
import { listPage } from '../server/objects.js'
import type { BucketView } from '../server/responses.js'
import { refreshSession } from '../session.js'
import { Details } from './details.js'
import { DropTarget } from './drop-target.js'
import { Grid } from './grid.js'
import { Listing } from './listing.js'
import { objectChanges, restoreObject } from './object-changes.js'
import { askToRewind } from './rewind-dialog.js'
import { uploads } from './uploads.js'

interface Props {
  readonly bucket: BucketView
  readonly route: Route
}

const searchAfterMs = 200
const retryEveryMs = 5_000

export function Folder({ bucket, route }: Props): VNode {
  const { name, mayList, mayManage } = bucket
  const { folder = '' } = route
  const parts = folder.split('/').slice(0, -1)
  const title = formatName(parts.at(-1) ?? name)
  const parents = [name, ...parts].slice(0, -1).map((part, depth) => {
    const to = { bucket: name, folder: [...parts.slice(0, depth), ''].join('/') }
    return [<Link to={to} label={formatName(part)} />, ' / ']
  })
  return (
    <>
      <Heading title={title} content={[parents, <bdi>{title}</bdi>]}>
        <Exposure bucket={bucket} />
        {mayManage && <Link to={{ view: 'settings', bucket: name }} label="Settings" kind="button" />}
      </Heading>
      {mayList ? (
        <Contents bucket={bucket} route={route} />
      ) : (
        <Empty icon="key" title="Your key cannot read this bucket">
          Sign in with one of its keys, or create one with{' '}
          <code>backpack key create NAME --bucket {name}</code> (in a cluster, <code>backpack-cluster</code>).
        </Empty>
      )}
    </>
  )
}

function Contents({ bucket, route }: Props): VNode {
  const { name, mayWrite } = bucket
  const { folder = '', search = '', object } = route
  const listing = useMemo(() => new Listing((token) => listPage(name, folder + search, token)), [search])
  useChanges(listing)
  const reload = () => void listing.reload()
  useEvent(objectChanges, 'change', reload)
  useEffect(() => {
    if (listing.error === undefined) return undefined
    // The key or the bucket may be gone, or the server may return.
    void refreshSession()
    const timer = setInterval(() => !listing.isLoading && reload(), retryEveryMs)
    return () => clearInterval(timer)
  }, [listing, listing.error])
  const isEmpty = listing.entries.length === 0 && !listing.hasLater && !listing.hasEarlier
  async function toStart(): Promise<void> {
    await listing.reload('from the start')
    focusHeading()
    // After the grid has been rendered, because it tries to keep its place.
    setTimeout(() => scrollTo(0, 0))
  }
  // If the details were opened from the grid, closing them goes back, so that the history has the grid only once.
  const hasShownGrid = useRef(false)
  useLayoutEffect(() => void (hasShownGrid.current ||= object === undefined), [object])
  function closeDetails(): void {
    if (hasShownGrid.current) history.back()
    else navigate({ ...route, object: undefined }, { replace: true })
    hasShownGrid.current = false
  }
  return (
    <>
      <div class="row toolbar">
        <Search search={search} />
        {mayWrite && <Actions bucket={name} folder={folder} />}
      </div>
      {listing.hasEarlier && (
        <Button kind="to-start" label="Back to the start" onClick={() => void toStart()} />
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
      <Grid key={search} listing={listing} route={route} />
      <div class="at-bottom">
        <Failure message={listing.error} onRetry={reload} />
      </div>
      {listing.error === undefined && listing.hasLater && <p class="soft centred">Loading …</p>}
      {mayWrite && <DropTarget bucket={name} folder={folder} />}
      {object !== undefined && (
        <Details bucket={bucket} objectKey={object} entries={listing.entries} onClose={closeDetails} />
      )}
    </>
  )
}

function Search({ search }: { search: string }): VNode {
  const [text, setText] = useState(search)
  const sent = useRef(search)
  // The user may have typed on since this field changed the URL. Any other change replaces the text.
  useLayoutEffect(() => void (search !== sent.current && setText((sent.current = search))), [search])
  useLayoutEffect(() => {
    const send = () => navigate({ ...currentRoute(), search: (sent.current = text) }, { replace: true })
    const timer = text === sent.current ? undefined : setTimeout(send, searchAfterMs)
    return () => clearTimeout(timer)
  }, [text])
  const label = 'Search by the start of a name'
  const onInput = ({ currentTarget }: { currentTarget: HTMLInputElement }) => setText(currentTarget.value)
  const names = { 'aria-label': label, placeholder: label }
  return <input class="grow" type="search" autocapitalize="none" value={text} onInput={onInput} {...names} />
}

function Actions({ bucket, folder }: { bucket: string; folder: string }): VNode {
  const picker = useRef<HTMLInputElement>(null)
  function upload({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    uploads.add([...(input.files ?? [])].map((file) => ({ bucket, key: folder + file.name, file })))
    input.value = ''
  }
  function askForKey(title: string, action: string, hint: string, use: (key: string) => Promise<void>): void {
    const onSubmit = (form: FormData) => use(folder + (form.get('name') as string))
    ask(title, { action, onSubmit }, <Field label="Name" name="name" hint={hint} required />)
  }
  function askToRestore(): void {
    const hint = 'Its exact name in this folder. Rewind brings back many objects at once.'
    askForKey('Restore a deleted object', 'Restore', hint, (key) => restoreObject(bucket, key))
  }
  function askForFolder(): void {
    const open = async (key: string) => navigate({ bucket, folder: key.replace(/\/?$/, '/') })
    askForKey('New folder', 'Open', 'A folder exists as long as it has an object.', open)
  }
  return (
    <div class="row">
      <Button label="Restore" onClick={askToRestore} />
      <Button label="Rewind" onClick={() => askToRewind(bucket, folder)} />
      <Button label="New folder" onClick={askForFolder} />
      <Button kind="primary" icon="upload" label="Upload" onClick={() => picker.current?.click()} />
      <input ref={picker} type="file" multiple hidden onChange={upload} />
    </div>
  )
}
