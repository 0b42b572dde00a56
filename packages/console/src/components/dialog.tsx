// Modal dialogs. The browser keeps the focus inside.
import type { ComponentChildren, VNode } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { messageOf } from '../format.js'
import { Shared, useChanges } from '../hooks.js'
import { postJson } from '../server/requests.js'
import type { Report } from '../server/responses.js'
import { Form, type FormProps, ReportLines } from './form.js'
import { keepFocus } from './layout.js'
import { notify } from './notices.js'

interface DialogProps {
  readonly title: string
  /** Without it, Escape does not close the dialog. */
  readonly onClose?: () => void
  /** Buttons beside the title. */
  readonly tools?: ComponentChildren
  readonly kind?: 'viewer' | 'viewer bare'
  readonly onKeyDown?: (event: KeyboardEvent) => void
  readonly children?: ComponentChildren
}

const dialogs = new Shared<readonly VNode[]>([])
let lastId = 0

export function Dialog({ title, onClose, tools, kind, onKeyDown, children }: DialogProps): VNode {
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  useLayoutEffect(() => {
    const element = dialog.current
    element?.showModal()
    return () => {
      // This returns the focus to where it was.
      element?.close()
      keepFocus()
    }
  }, [])
  // A page cannot refuse a repeated Escape, but it can open the dialog again.
  const reopen = () => void (!onClose && dialog.current?.showModal())
  return (
    <dialog
      ref={dialog}
      class={kind}
      aria-labelledby={id}
      onCancel={onClose}
      onClose={reopen}
      onKeyDown={onKeyDown}
    >
      <div class="heading">
        {/* The viewer begins at its title, so that an Enter that was meant for the search presses no button. */}
        <h2 id={id} tabIndex={kind && 0}>
          {title}
        </h2>
        {tools}
      </div>
      {children}
    </dialog>
  )
}

/** Shows a dialog, whatever the view, until `close` is called. */
export function openDialog(render: (close: () => void) => VNode): void {
  const close = () => dialogs.set(dialogs.value.filter((each) => each !== dialog))
  const dialog = <div key={++lastId}>{render(close)}</div>
  dialogs.set([...dialogs.value, dialog])
}

/** Shows a form until it has succeeded, is cancelled, or the user goes to another view. */
export function ask(title: string, form: FormProps, fields: ComponentChildren): void {
  openDialog((remove) => {
    const closed = new AbortController()
    function close(): void {
      closed.abort()
      remove()
    }
    function fail(error: unknown): void {
      if (!closed.signal.aborted) throw error
      notify(messageOf(error), { isError: true })
    }
    addEventListener('hashchange', close, { signal: closed.signal })
    return (
      <Dialog title={title} onClose={close}>
        <Form {...form} onCancel={close} onSubmit={(data) => form.onSubmit(data).then(close, fail)}>
          {fields}
        </Form>
      </Dialog>
    )
  })
}

/** Sends an edit, and puts the server's questions to the user. Resolves with undefined if the user declines. */
export async function postAsking<Result extends Report>(
  { title, action }: { title: string; action: string },
  route: string,
  value: object,
  query: Record<string, string> = {},
): Promise<Result | undefined> {
  const accepted: string[] = []
  while (true) {
    const report = await postJson<Result>(route, { ...value, accepted }, { query })
    const { questions: warnings } = report
    if (warnings === undefined) return report
    const { promise, resolve } = Promise.withResolvers<boolean>()
    openDialog((close) => {
      const answer = (isAccepted: boolean) => [close(), resolve(isAccepted)]
      return (
        <Dialog title={title} onClose={() => answer(false)}>
          <Form
            action={action}
            kind="destructive"
            onCancel={() => answer(false)}
            onSubmit={async () => void answer(true)}
          >
            <ReportLines report={{ done: [], warnings }} />
          </Form>
        </Dialog>
      )
    })
    if (!(await promise)) return undefined
    accepted.push(...warnings)
  }
}

export const declined: Report = { done: [], warnings: ['Nothing was changed'] }

export function Dialogs(): VNode {
  useChanges(dialogs)
  return <>{dialogs.value}</>
}
