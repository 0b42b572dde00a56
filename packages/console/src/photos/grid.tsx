// Renders only the rows of a listing that are on screen or next to it, and loads further pages before they are reached.
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Entry } from '../server/page.js'
import type { Listing } from './listing.js'

const tileWidthMin = 150
const tileWidthShare = 1 / 7
const gap = 12
const captionHeight = 46
const extraRows = 2
/** How many entries before the end of what is loaded the next page is requested. */
const reserve = 150

export function Grid({ listing, tileOf }: { listing: Listing; tileOf: (entry: Entry) => VNode }): VNode {
  const list = useRef<HTMLUListElement>(null)
  const [view, setView] = useState({ width: 0, height: 0, topRow: 0 })
  const { entries, offset } = listing
  const columns = Math.max(
    2,
    Math.floor((view.width + gap) / (Math.max(tileWidthMin, view.width * tileWidthShare) + gap)),
  )
  const rowHeight = Math.round(((view.width + gap) / columns - gap) * 0.75) + captionHeight + gap
  // Rows are counted from the start of the folder. The element begins with the first one that is loaded.
  const firstRow = Math.floor(offset / columns)
  const rows = Math.ceil((offset + entries.length) / columns) - firstRow
  const start = Math.max(offset, (view.topRow - extraRows) * columns)
  const end = (view.topRow + Math.ceil(view.height / rowHeight) + 1 + extraRows) * columns

  const previousOffset = useRef(offset)
  useLayoutEffect(() => {
    const removedRows = firstRow - Math.floor(previousOffset.current / columns)
    previousOffset.current = offset
    // The browser may have clamped the position already, so it is set and not adjusted.
    if (removedRows !== 0) scrollTo(0, scrollBefore - removedRows * rowHeight)
    function measure(): void {
      const { width = 0, top = 0 } = list.current?.getBoundingClientRect() ?? {}
      const next = {
        width,
        height: innerHeight,
        topRow: firstRow + Math.max(0, Math.floor(-top / rowHeight)),
      }
      setView((before) => (JSON.stringify(before) === JSON.stringify(next) ? before : next))
    }
    measure()
    const observer = new ResizeObserver(measure)
    observer.observe(document.documentElement)
    for (const type of ['scroll', 'resize']) addEventListener(type, measure, { passive: true })
    return () => {
      observer.disconnect()
      for (const type of ['scroll', 'resize']) removeEventListener(type, measure)
    }
  }, [offset, columns, rowHeight])
  const scrollBefore = scrollY

  useEffect(() => {
    if (listing.error !== undefined) return
    if (listing.hasLater && end + reserve > offset + entries.length) void listing.loadLater()
    else if (listing.hasEarlier && start - reserve < offset) void listing.loadEarlier()
  }, [entries, start, end])

  function moveFocus(event: KeyboardEvent): void {
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns }[event.key]
    if (step === undefined || event.altKey || event.metaKey) return
    event.preventDefault()
    const links = [...(list.current?.querySelectorAll('a') ?? [])]
    links[links.indexOf(event.target as HTMLAnchorElement) + step]?.focus()
  }

  const style = {
    gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`,
    gridAutoRows: `${rowHeight - gap}px`,
    gap: `${gap}px`,
    height: `${rows * rowHeight}px`,
    paddingTop: `${Math.min(rows, Math.floor(start / columns) - firstRow) * rowHeight}px`,
  }
  return (
    <ul ref={list} class="tiles" style={style} aria-label="Folders and objects" onKeyDown={moveFocus}>
      {view.width > 0 &&
        entries.slice(start - offset, Math.max(0, end - offset)).map((entry, at) => (
          <li key={entry.key} style={{ gridColumnStart: String(((start + at) % columns) + 1) }}>
            {tileOf(entry)}
          </li>
        ))}
    </ul>
  )
}
