// A folder of a bucket: its path, its search, its grid, and what can be done in it.
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import { Exposure } from '../buckets/bucket-list.js'
import { Button, Empty, Failure, focusHeading, Heading, Link } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { countOf, formatName, formatNumber } from '../format.js'
import { useChanges, useEvent } from '../hooks.js'
import { currentRoute, navigate, type Route } from '../route.js'
import { downloadAll } from '../selection/operations.js'
import { Selected } from '../selection/selected.js'
import { SelectionBar } from '../selection/selection-bar.js'
import { askToDelete, askToMake, askToMove, askToRename } from '../selection/selection-dialogs.js'
import { listLatest, listPage } from '../server/objects.js'
import type { BucketView } from '../server/responses.js'
import { currentSession, refreshSession } from '../session.js'
import { Trash } from './trash.js'
import { DropTarget } from './drop-target.js'
import { FolderActions } from './folder-actions.js'
import { FolderQuery, orders, wholeFolderMax } from './folder-query.js'
import { showFolderSizes } from './folder-sizes.js'
import { askToGenerate } from './generate-dialog.js'
import { Grid } from './grid.js'
import { Listing } from './listing.js'
import { objectChanges } from '../server/object-changes.js'
import { Search } from '../search/search.js'
import { Viewer } from './viewer.js'

interface Props {
  readonly bucket: BucketView
  readonly route: Route
}

const retryEveryMs = 5_000
const partialRefusal =
  'This would miss the objects that are not copied yet. Select single objects, or wait until the bucket has moved in.'

export function Folder({ bucket, route }: Props): VNode {
  const { name, mayList, mayWrite, mayManage } = bucket
  const { folder = '' } = route
  const isTrash = route.view === 'trash' && mayWrite
  const parts = [
    ...folder.split('/').slice(0, -1),
    ...(isTrash ? ['Trash'] : route.view === 'latest' ? ['Latest uploads'] : []),
  ]
  const title = formatName(parts.at(-1) ?? name)
  const parents = [name, ...parts].slice(0, -1).map((part, depth) => {
    const to = {
      bucket: name,
      order: route.order,
      layout: route.layout,
      folder: [...parts.slice(0, depth), ''].join('/'),
    }
    return [<Link to={to} label={formatName(part)} />, ' / ']
  })
  return (
    <>
      <Heading title={title} content={[parents, <bdi>{title}</bdi>]}>
        <Exposure bucket={bucket} />
        {currentSession().maySeeTraffic && (
          <Link to={{ view: 'usage', bucket: name }} label="Usage" kind="button" />
        )}
        {mayManage && currentSession().maySeeHealth && route.view === undefined && (
          <Button label="Thumbnails" onClick={() => void askToGenerate(name, folder)} />
        )}
        {mayManage && <Link to={{ view: 'settings', bucket: name }} label="Settings" kind="button" />}
      </Heading>
      {isTrash ? (
        <Trash bucket={name} route={route} />
      ) : mayList ? (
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
  const { name, mayWrite, maySearch, isMoving } = bucket
  const { folder = '', search = '', order = '', object } = route
  const isLatest = route.view === 'latest'
  const latest = { view: 'latest', bucket: name, layout: route.layout }
  const query = useMemo(() => new FolderQuery(folder, (prefix, token) => listPage(name, prefix, token)), [])
  const listing = useMemo(
    () => new Listing((token) => (isLatest ? listLatest(name) : query.page({ search, order }, token))),
    [search, order],
  )
  // What a new search hides must not stay selected.
  const selected = useMemo(() => new Selected(), [search])
  useChanges(listing)
  function reload(): void {
    query.forget()
    void listing.reload()
  }
  useEvent(objectChanges, 'change', reload)
  // A partial list must not outlast its note.
  const wasMoving = useRef(isMoving)
  useEffect(() => {
    if (wasMoving.current && !isMoving) reload()
    wasMoving.current = isMoving
  }, [isMoving])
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
  function deselect(key: string): void {
    if (!selected.isAll && selected.has({ key })) selected.toggle({ key })
  }
  return (
    <>
      <div class="row toolbar">
        <Search route={route} narrows={!isLatest} />
        <Arrangement route={route} />
        {isLatest && <Button label="Refresh" onClick={reload} />}
        {!isLatest && maySearch && <Link to={latest} label="Latest uploads" kind="button" />}
        {!isLatest && <Button label="Sizes" onClick={() => showFolderSizes(name, folder)} />}
        {!isLatest && mayWrite && <FolderActions bucket={name} folder={folder} />}
      </div>
      {isMoving && (
        <p class="message info" role="status">
          This bucket is still moving in, so the list is partial.
          {currentSession().maySeeHealth && <Link to={{ view: 'health' }} label="Show progress" />}
        </p>
      )}
      {query.isTooLarge && search + order !== '' && (
        <p class="message info" role="status">
          This folder has more than {formatNumber(wholeFolderMax)} entries. It is sorted by name, and the
          search goes by prefix only: it matches the start of names, and is case-sensitive.
          {order === 'newest' && maySearch && (
            <Link to={latest} label="Show the latest uploads of the bucket" />
          )}
        </p>
      )}
      <Actions bucket={bucket} route={route} listing={listing} selected={selected} />
      {listing.hasEarlier && (
        <Button kind="to-start" label="Back to the start" onClick={() => void toStart()} />
      )}
      {isEmpty && search !== '' && (
        <Empty icon="photo" title={`No name ${query.isTooLarge ? 'begins with' : 'contains'} “${search}”`}>
          That is only this folder. Press Enter to look for the whole key
          {mayWrite && maySearch && ', also in the trash'}.
        </Empty>
      )}
      {isEmpty && search === '' && (
        <Empty icon="photo" title={isMoving ? 'Nothing has been copied here yet' : 'No photos yet'}>
          {mayWrite && !isLatest && 'Drop photos or folders here, or choose Upload.'}
        </Empty>
      )}
      {isLatest && listing.entries.length > 0 && (
        <p class="soft toolbar">
          The last {countOf(listing.entries.length, 'upload')} in all folders, the newest first
        </p>
      )}
      <Grid key={`${order} ${search}`} listing={listing} route={route} selected={selected} />
      <div class="at-bottom">
        <Failure message={listing.error} onRetry={reload} />
      </div>
      {listing.error === undefined && listing.hasLater && <p class="soft centred">Loading …</p>}
      {mayWrite && !isLatest && <DropTarget bucket={name} folder={folder} />}
      {object !== undefined && (
        <Viewer
          bucket={bucket}
          objectKey={object}
          entries={listing.entries}
          onClose={closeDetails}
          onDelete={deselect}
        />
      )}
    </>
  )
}

function Actions({
  bucket,
  route,
  listing,
  selected,
}: Props & { listing: Listing; selected: Selected }): VNode {
  useChanges(selected)
  const { folder = '', search = '' } = route
  const target = { bucket: bucket.name, folder, ...selected.within(folder + search) }
  const clear = () => selected.clear()
  // The objects that are only in the origin would be missed. Those of a deleted folder would even stay public.
  const isPartial = bucket.isMoving && target.entries.some(({ object }) => !object)
  const start = (action: typeof askToDelete) => () =>
    isPartial ? notify(partialRefusal, { isError: true }) : action(target, clear)
  const remove = bucket.mayWrite ? start(askToDelete) : undefined
  const isLatest = route.view === 'latest'
  // A move starts from one folder.
  const mayMove = bucket.mayWrite && !isLatest
  // Even while the latest uploads are loading, all of them must not mean the whole bucket.
  const selectable = isLatest ? { entries: listing.entries, hasEarlier: false, hasLater: false } : listing
  return (
    <SelectionBar selected={selected} listing={selectable} onDelete={remove}>
      <Button label="Download" onClick={start(downloadAll)} />
      {mayMove && !selected.isAll && selected.entries.size === 1 && (
        <Button label="Rename" onClick={start(askToRename)} />
      )}
      {mayMove && <Button label="Move" onClick={start(askToMove)} />}
      {remove &&
        bucket.hasObjectAcls &&
        (['public', 'private'] as const).map((access) => (
          <Button label={`Make ${access}`} onClick={start((...args) => askToMake(access, ...args))} />
        ))}
      {remove && <Button kind="critical" label="Delete" onClick={remove} />}
    </SelectionBar>
  )
}

function Arrangement({ route }: { route: Route }): VNode {
  const change = (changed: Route) => navigate({ ...currentRoute(), ...changed }, { replace: true })
  const other = route.layout === 'list' ? 'grid' : 'list'
  return (
    <>
      {route.view !== 'latest' && (
        <select
          aria-label="Order"
          value={route.order ?? ''}
          onChange={(event) => change({ order: event.currentTarget.value })}
        >
          {Object.entries(orders).map(([value, label]) => (
            <option value={value}>{label}</option>
          ))}
        </select>
      )}
      <Button
        kind="plain"
        icon={other}
        label={`Show as a ${other}`}
        onClick={() => change({ layout: other === 'list' ? other : undefined })}
      />
    </>
  )
}
