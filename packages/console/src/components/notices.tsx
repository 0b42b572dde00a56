// Messages in the corner of the window. An error stays until it is dismissed.
import type { VNode } from 'preact'
import { isTyping, Shared, useChanges, useEvent } from '../hooks.js'
import { Button, focusHeading } from './layout.js'

interface Notice {
  readonly id: number
  readonly text: string
  /** Details, in a list below the text. */
  readonly lines?: readonly string[]
  readonly undo?: (() => void) | undefined
  readonly isError?: boolean
}

const noticesMax = 3
export const shownMs = 6_000
const undoShownMs = 30_000
const notices = new Shared<readonly Notice[]>([])
let lastId = 0

export function notify(text: string, options: Omit<Notice, 'id' | 'text'> = {}): void {
  const notice = { id: ++lastId, text, ...options }
  notices.set([...notices.value, notice].slice(-noticesMax))
  function expire(): void {
    const isInUse = document.querySelector(`[data-notice="${notice.id}"]:focus-within`) !== null
    // Nobody has seen a notice in a hidden tab.
    if (isInUse || document.hidden) setTimeout(expire, shownMs)
    else dismiss(notice)
  }
  if (!notice.isError) setTimeout(expire, notice.undo ? undoShownMs : shownMs)
}

function dismiss(notice: Notice): void {
  if (document.activeElement?.closest(`[data-notice="${notice.id}"]`)) focusHeading()
  notices.set(notices.value.filter((each) => each !== notice))
}

function runUndo(notice: Notice): void {
  dismiss(notice)
  notice.undo?.()
}

export function Notices(): VNode {
  useChanges(notices)
  useEvent<KeyboardEvent>(window, 'keydown', (event) => {
    const { key, ctrlKey, metaKey, repeat } = event
    const latest = notices.value.findLast(({ undo }) => undo)
    if (latest && key === 'z' && (ctrlKey || metaKey) && !repeat && !isTyping(event)) runUndo(latest)
  })
  return (
    <div class="notices" aria-live="polite">
      {notices.value.map((notice) => (
        <div key={notice.id} data-notice={notice.id} class={`card row ${notice.isError ? 'critical' : ''}`}>
          <span class="grow">{notice.text}</span>
          {notice.undo && <Button label="Undo" title="Ctrl+Z" onClick={() => runUndo(notice)} />}
          <Button kind="plain" icon="close" label="Dismiss" onClick={() => dismiss(notice)} />
          {Boolean(notice.lines?.length) && (
            <ul aria-label="Details" tabIndex={0}>
              {notice.lines?.map((line) => (
                <li>
                  <bdi>{line}</bdi>
                </li>
              ))}
            </ul>
          )}
        </div>
      ))}
    </div>
  )
}
