// Renders only the rows of a listing that are on screen or next to it, and loads further pages before they are reached.
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { focusHeading } from '../components/layout.js'
import { useChanges, useEvent } from '../hooks.js'
import type { Route } from '../route.js'
import type { Selected } from '../selection/selected.js'
import type { Entry } from '../server/page.js'
import type { Listing } from './listing.js'
import { Tile } from './tile.js'

const tileWidthMin = 150
const tileWidthShare = 1 / 7
const tileGap = 12
const captionHeight = 46
const listRowHeight = 52
const extraRows = 2
/** How many entries before the end of what is loaded the next page is requested. */
const reserve = 150
/** How far into a folder the grid follows an object that a search or a link has opened. */
const soughtMax = 100_000

interface Props {
  readonly listing: Listing
  readonly route: Route
  readonly selected: Selected
}

export function Grid({ listing, route, selected }: Props): VNode {
  useChanges(selected)
  const isList = route.layout === 'list'
  const gap = isList ? 0 : tileGap
  const list = useRef<HTMLUListElement>(null)
  const [width, setWidth] = useState(0)
  // Positions and rows are counted from the start of the folder. The element begins with the first row that is loaded.
  const [topPosition, setTopPosition] = useState(0)
  const { entries, offset } = listing
  const columns = isList
    ? 1
    : Math.max(2, Math.floor((width + gap) / (Math.max(tileWidthMin, width * tileWidthShare) + gap)))
  const rowHeight = isList
    ? listRowHeight
    : Math.round(((width + gap) / columns - gap) * 0.75) + captionHeight + gap
  const firstRow = Math.floor(offset / columns)
  const topRow = Math.floor(topPosition / columns)
  const rows = Math.ceil((offset + entries.length) / columns) - firstRow
  const start = Math.max(offset, (topRow - extraRows) * columns)
  const end = (topRow + Math.ceil(innerHeight / rowHeight) + 1 + extraRows) * columns

  const topEdge = () => list.current?.getBoundingClientRect().top ?? 0
  function measure(): void {
    setWidth(list.current?.clientWidth ?? 0)
    setTopPosition((firstRow + Math.max(0, Math.floor(-topEdge() / rowHeight))) * columns)
  }
  useEvent(window, 'scroll', measure)
  useEvent(window, 'resize', measure)
  useChanges(window, 'resize')

  // The same entries stay on screen when pages are added or dropped above them, and when the columns change.
  // The browser may clamp the scroll position during the update, so it is read before.
  const scrolledBefore = -topEdge()
  const previous = useRef({ firstRow, columns, rowHeight })
  useLayoutEffect(() => {
    const before = previous.current
    previous.current = { firstRow, columns, rowHeight }
    const row = ((before.firstRow + scrolledBefore / before.rowHeight) * before.columns) / columns
    if (scrolledBefore > 0 || before.firstRow > 0) scrollBy(0, topEdge() + (row - firstRow) * rowHeight)
    measure()
  }, [firstRow, columns, rowHeight])

  // The grid follows the details. When they close, or the focused object is deleted, the tile in its place gets the focus.
  const opened = useRef<number | undefined>(undefined)
  /** The tile that a key has reached, until it is rendered. */
  const reached = useRef<number | undefined>(undefined)
  const tileAt = (position: number) =>
    list.current?.querySelector<HTMLElement>(`[data-position="${position}"] a`)
  const focusedBefore = document.activeElement?.closest<HTMLElement>('[data-position]')?.dataset['position']
  function focus(position: number): void {
    const nearest = Math.min(position, offset + entries.length - 1)
    // If that tile has been scrolled away, the first one that is wholly on screen takes over.
    const tile = tileAt(nearest) ?? tileAt(Math.min(topPosition + columns, offset + entries.length - 1))
    if (tile) tile.focus({ preventScroll: true })
    else focusHeading()
  }
  useLayoutEffect(() => {
    const at = entries.findIndex(({ key, object }) => object && key === route.object)
    if (at >= 0) {
      opened.current = offset + at
      const top = topEdge() + (Math.floor(opened.current / columns) - firstRow) * rowHeight
      if (top < -rowHeight || top > innerHeight) scrollBy(0, top - innerHeight / 3)
    } else if (route.object === undefined && opened.current !== undefined) {
      focus(opened.current)
      opened.current = undefined
    }
  }, [route.object, entries])
  useLayoutEffect(() => {
    if (reached.current !== undefined) focus(reached.current)
    else if (focusedBefore && document.activeElement === document.body) focus(Number(focusedBefore))
    reached.current = undefined
  }, [entries, start, end])

  useEffect(() => {
    if (listing.error !== undefined) return
    const { object } = route
    const at = entries.findIndex(({ key }) => key === object)
    const isSought =
      object !== undefined && at < 0 && offset < soughtMax && (entries.at(-1)?.key ?? '') < object
    if (listing.hasLater && (isSought || end + reserve > offset + entries.length)) void listing.loadLater()
    // An earlier page would push out the one that was sought.
    else if (listing.hasEarlier && start - reserve < offset && at < reserve) void listing.loadEarlier()
  }, [entries, start, end, route.object])

  function onKeyDown(event: KeyboardEvent): void {
    const item = (event.target as HTMLElement).closest<HTMLElement>('[data-position]')
    const position = Number(item?.dataset['position'])
    const entry = entries[position - offset] as Entry
    if (event.key === ' ' && event.target instanceof HTMLAnchorElement) {
      event.preventDefault()
      selected[event.shiftKey ? 'extend' : 'toggle'](entry, entries)
    }
    const page = Math.max(1, Math.floor(innerHeight / rowHeight) - 1) * columns
    const [toFirst, toLast] = [offset - position, offset + entries.length - 1 - position]
    const jump = {
      PageUp: Math.max(-page, toFirst),
      PageDown: Math.min(page, toLast),
      Home: toFirst,
      End: toLast,
    }[event.key]
    const step = jump ?? { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns }[event.key]
    if (
      step === undefined ||
      event.altKey ||
      event.metaKey ||
      (event.ctrlKey && event.key.startsWith('Page'))
    )
      return
    event.preventDefault()
    const target = entries[position + step - offset]
    if (target === undefined) return
    // A jump puts its tile in the middle of the screen.
    const top = topEdge() + (Math.floor((position + step) / columns) - firstRow) * rowHeight
    if (jump !== undefined) scrollBy(0, top - (innerHeight - rowHeight) / 2)
    const tile = tileAt(position + step)
    if (tile) tile.focus()
    else reached.current = position + step
    measure()
    if (!event.shiftKey) return
    if (!selected.has(entry)) selected.toggle(entry)
    selected.extend(target, entries)
  }

  const style = {
    gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`,
    gridAutoRows: `${rowHeight - gap}px`,
    gap: `${gap}px`,
    height: `${rows * rowHeight}px`,
    paddingTop: `${Math.min(rows, Math.floor(start / columns) - firstRow) * rowHeight}px`,
  }
  return (
    <ul
      ref={list}
      class={`tiles ${isList ? 'list' : ''} ${selected.isEmpty ? '' : 'selecting'}`}
      style={style}
      aria-label="Folders and objects"
      onKeyDown={onKeyDown}
    >
      {width > 0 &&
        entries.slice(start - offset, Math.max(0, end - offset)).map((entry, at) => (
          <li
            key={entry.key}
            data-position={start + at}
            style={{ gridColumn: `${((start + at) % columns) + 1}` }}
          >
            <Tile entry={entry} route={route} selected={selected} loaded={entries} />
          </li>
        ))}
    </ul>
  )
}
