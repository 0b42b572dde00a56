// Messages in the corner of the window. An error, or one that can be undone, stays until it is dismissed.
import type { VNode } from 'preact'
import { messageOf } from '../format.js'
import { Shared, useChanges, useEvent } from '../hooks.js'
import { Button, focusHeading } from './layout.js'

interface Notice {
  readonly id: number
  readonly text: string
  readonly undo?: (() => Promise<void>) | undefined
  readonly isError?: boolean
}

const noticesMax = 3
const shownMs = 6_000
const notices = new Shared<readonly Notice[]>([])
let lastId = 0

export function notify(text: string, options: Pick<Notice, 'undo' | 'isError'> = {}): void {
  const notice = { id: ++lastId, text, ...options }
  notices.set([...notices.value, notice].slice(-noticesMax))
  if (!notice.undo && !notice.isError) setTimeout(() => dismiss(notice), shownMs)
}

function dismiss(notice: Notice): void {
  if (document.activeElement?.closest(`[data-notice="${notice.id}"]`)) focusHeading()
  notices.set(notices.value.filter((each) => each !== notice))
}

function runUndo(notice: Notice): void {
  dismiss(notice)
  notice.undo?.().catch((error: unknown) => notify(messageOf(error), { undo: notice.undo, isError: true }))
}

export function Notices(): VNode {
  useChanges(notices)
  useEvent<KeyboardEvent>(window, 'keydown', ({ key, ctrlKey, metaKey, repeat, target }) => {
    const latest = notices.value.findLast(({ undo }) => undo)
    const isTyping = (target as Element).matches('input, textarea')
    if (latest && key === 'z' && (ctrlKey || metaKey) && !repeat && !isTyping) runUndo(latest)
  })
  return (
    <div class="notices" aria-live="polite">
      {notices.value.map((notice) => (
        <div key={notice.id} data-notice={notice.id} class={`card row ${notice.isError ? 'critical' : ''}`}>
          <span class="grow">{notice.text}</span>
          {notice.undo && (
            <Button
              label={notice.isError ? 'Try again' : 'Undo'}
              title="Ctrl+Z"
              onClick={() => runUndo(notice)}
            />
          )}
          <Button kind="plain" icon="close" label="Dismiss" onClick={() => dismiss(notice)} />
        </div>
      ))}
    </div>
  )
}
