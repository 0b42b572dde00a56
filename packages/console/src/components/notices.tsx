// Messages in the corner of the window. One that can be undone stays until it is dismissed.
import type { VNode } from 'preact'
import { messageOf } from '../format.js'
import { useChanges } from '../hooks.js'
import { IconButton } from './layout.js'

interface Notice {
  readonly id: number
  readonly text: string
  readonly undo: (() => Promise<void>) | undefined
  readonly isError: boolean
}

const noticesMax = 3
const shownMs = 6_000
const changes = new EventTarget()
let notices: readonly Notice[] = []
let lastId = 0

export function notify(
  text: string,
  { undo, isError = false }: Partial<Pick<Notice, 'undo' | 'isError'>> = {},
): void {
  const notice = { id: ++lastId, text, undo, isError }
  show([...notices, notice].slice(-noticesMax))
  if (undo === undefined && !isError) setTimeout(() => dismiss(notice), shownMs)
}

function show(next: readonly Notice[]): void {
  notices = next
  changes.dispatchEvent(new Event('change'))
}

function dismiss(notice: Notice): void {
  show(notices.filter((each) => each !== notice))
}

function runUndo(notice: Notice): void {
  const { undo } = notice
  dismiss(notice)
  undo?.().catch((error: unknown) => notify(messageOf(error), { undo, isError: true }))
}

export function Notices(): VNode {
  useChanges(changes)
  return (
    <div class="notices" aria-live="polite">
      {notices.map((notice) => (
        <div key={notice.id} class={`card row ${notice.isError ? 'critical' : ''}`}>
          <span class="grow">{notice.text}</span>
          {notice.undo && (
            <button type="button" onClick={() => runUndo(notice)}>
              {notice.isError ? 'Try again' : 'Undo'}
            </button>
          )}
          <IconButton icon="close" label="Dismiss" onClick={() => dismiss(notice)} />
        </div>
      ))}
    </div>
  )
}
