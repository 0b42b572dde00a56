// What was deleted in a folder and below it, the latest first.
import type { VNode } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { Button, Empty, Failure } from '../components/layout.js'
import { countOf } from '../format.js'
import { useChanges, useEvent } from '../hooks.js'
import { Grid } from './grid.js'
import { Listing } from './listing.js'
import { Search } from '../search/search.js'
import { objectChanges } from '../server/object-changes.js'
import { askToRewind } from '../rewind/rewind-dialog.js'
import type { Route } from '../route.js'
import { restoreAll } from '../selection/operations.js'
import { Selected } from '../selection/selected.js'
import { SelectionBar } from '../selection/selection-bar.js'
import type { Entry, Page } from '../server/page.js'
import { postSearch } from '../server/requests.js'
import type { EarlierVersion, TrashPage } from '../server/responses.js'

export function Trash({ bucket, route }: { bucket: string; route: Route }): VNode {
  const { folder = '', search = '' } = route
  const prefix = folder + search
  const shown = useRef(prefix)
  shown.current = prefix
  const [count, setCount] = useState<number>()
  const [isPartial, setPartial] = useState(false)
  async function fetchPage(token: string | undefined): Promise<Page> {
    const after = token && (JSON.parse(token) as object)
    const {
      entries,
      total,
      isTotalPartial = false,
      hasMore,
    } = await postSearch<TrashPage>('trash', bucket, {
      prefix,
      after,
    })
    // The answer for an earlier search may come last.
    if (shown.current === prefix) {
      setCount(total)
      setPartial(isTotalPartial)
    }
    const { name, replacedAtMs } = entries.at(-1) ?? {}
    return {
      entries: entries.map(entryOf),
      next: hasMore ? JSON.stringify({ name, replacedAtMs }) : undefined,
    }
  }
  const [listing, selected] = useMemo(() => [new Listing(fetchPage), new Selected()] as const, [prefix])
  useChanges(listing)
  const reload = () => void listing.reload('from the start')
  useEvent(objectChanges, 'change', reload)
  function restore(): void {
    const target = { bucket, folder, ...selected.within(prefix) }
    restoreAll(target, {
      fromMs: Math.min(...target.entries.map(({ deleted }) => deleted?.replacedAtMs ?? 0)),
    })
    selected.clear()
  }
  return (
    <>
      <div class="row toolbar">
        <Search route={route} narrows />
        <Button
          label={search === '' ? 'Rewind this folder' : 'Rewind these objects'}
          onClick={() => void askToRewind(bucket, prefix)}
        />
      </div>
      <p class="soft toolbar">
        {isPartial && 'At least '}
        {count !== undefined &&
          `${countOf(count, 'deleted object')} ${search === '' ? 'here and in the folders below' : `with the prefix “${prefix}”`}`}
      </p>
      <SelectionBar selected={selected} listing={listing}>
        <Button kind="primary" label="Restore" onClick={restore} />
      </SelectionBar>
      {count === 0 && (
        <Empty
          icon="trash"
          title={search === '' ? 'The trash is empty' : 'No deleted object has this prefix'}
        >
          {search !== '' && 'The trash is searched by the exact start of the key. '}
          An object that was overwritten has its earlier versions in its details.
        </Empty>
      )}
      <Grid key={prefix} listing={listing} route={route} selected={selected} />
      <div class="at-bottom">
        <Failure message={listing.error} onRetry={reload} />
      </div>
      {listing.error === undefined && listing.hasLater && <p class="soft centred">Searching …</p>}
    </>
  )
}

function entryOf(deleted: EarlierVersion): Entry {
  const { name: key, version: etag, sizeBytes, modifiedAtMs } = deleted
  return { key, object: { etag, sizeBytes, modifiedAtMs }, deleted }
}
