// Appears when something is selected, and has the keys that work on a selection.
import type { VNode } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { Button, keepFocus, type Parent } from '../components/layout.js'
import { formatNumber } from '../format.js'
import { isTyping, useChanges, useEvent } from '../hooks.js'
import type { Entry } from '../server/page.js'
import type { Selected } from './selected.js'

interface Props {
  readonly selected: Selected
  readonly listing: {
    readonly entries: readonly Entry[]
    readonly hasEarlier: boolean
    readonly hasLater: boolean
  }
  readonly onDelete?: (() => void) | undefined
}

export function SelectionBar({ selected, listing, onDelete, children }: Parent<Props>): VNode | null {
  useChanges(selected)
  const selectAll = () => selected.selectAll(listing.entries, !listing.hasEarlier && !listing.hasLater)
  useEvent<KeyboardEvent>(window, 'keydown', (event) => {
    const { key, ctrlKey, metaKey } = event
    if (isTyping(event) || document.querySelector('dialog[open]')) return
    if (key === 'a' && (ctrlKey || metaKey)) {
      event.preventDefault()
      selectAll()
    }
    if (key === 'Escape') selected.clear()
    if (key === 'Delete' && !selected.isEmpty) onDelete?.()
  })
  useLayoutEffect(() => (selected.isEmpty ? undefined : keepFocus), [selected.isEmpty])
  if (selected.isEmpty) return null
  const { size } = selected.entries
  const count = selected.isAll ? (size === 0 ? 'All' : `All but ${formatNumber(size)}`) : formatNumber(size)
  return (
    <section class="card row selection" aria-label="Selection">
      <Button kind="plain" icon="close" label="Clear the selection" onClick={() => selected.clear()} />
      <strong role="status">{count} selected</strong>
      <Button label="Select all" title="Ctrl+A" onClick={selectAll} />
      <div class="row grow actions">{children}</div>
    </section>
  )
}
