// Modal dialogs. The browser keeps the focus inside, and closes them on Escape.
import type { ComponentChildren, VNode } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { Form, type FormProps } from './form.js'

interface DialogProps {
  readonly title: string
  readonly onClose: () => void
  /** Buttons beside the title. */
  readonly tools?: ComponentChildren
  readonly isWide?: boolean
  readonly onKeyDown?: (event: KeyboardEvent) => void
  readonly children?: ComponentChildren
}

export function Dialog({ title, onClose, tools, isWide = false, onKeyDown, children }: DialogProps): VNode {
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  useLayoutEffect(() => {
    const element = dialog.current
    element?.showModal()
    // This returns the focus to where it was.
    return () => element?.close()
  }, [])
  return (
    <dialog
      ref={dialog}
      class={isWide ? 'wide' : ''}
      aria-labelledby={id}
      onCancel={onClose}
      onKeyDown={onKeyDown}
    >
      <div class="heading">
        <h2 id={id}>{title}</h2>
        {tools}
      </div>
      {children}
    </dialog>
  )
}

/** It closes when `onSubmit` has succeeded. */
export function FormDialog({
  title,
  onClose,
  onSubmit,
  ...form
}: Pick<DialogProps, 'title' | 'onClose'> & FormProps): VNode {
  return (
    <Dialog title={title} onClose={onClose}>
      <Form {...form} onCancel={onClose} onSubmit={(data) => onSubmit(data).then(onClose)} />
    </Dialog>
  )
}
