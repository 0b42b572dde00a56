// Forms that show their progress and their errors, and their fields.
import type { ComponentChildren, InputHTMLAttributes, VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { messageOf } from '../format.js'
import type { Report } from '../server/responses.js'
import { Button, Failure, WithCommands } from './layout.js'

export interface FormProps {
  /** The label of the button. */
  readonly action: string
  readonly kind?: 'primary' | 'destructive'
  readonly onSubmit: (form: FormData) => Promise<Report | void>
  readonly onCancel?: () => void
  readonly children?: ComponentChildren
}

export function Form({ action, kind = 'primary', onSubmit, onCancel, children }: FormProps): VNode {
  const [state, setState] = useState<{ isBusy?: true; error?: string; report?: Report | void }>({})
  function submit(event: Event): void {
    event.preventDefault()
    if (state.isBusy) return
    setState({ isBusy: true })
    const form = event.currentTarget as HTMLFormElement
    onSubmit(new FormData(form)).then(
      (report) => setState({ report }),
      (error: unknown) => setState({ error: withLabels(form, messageOf(error)) }),
    )
  }
  return (
    <form onSubmit={submit} onInput={() => state.report && setState({})} aria-busy={state.isBusy}>
      {children}
      <Failure message={state.error} />
      <div role="status">{state.report ? <ReportLines report={state.report} /> : null}</div>
      <div class="row actions">
        {onCancel && <Button label="Cancel" onClick={state.isBusy ? undefined : onCancel} />}
        <button type="submit" class={kind} aria-disabled={state.isBusy}>
          {action}
        </button>
      </div>
    </form>
  )
}

/** The server begins each problem with the name of its argument, such as `max-size: `. A field of that name lends its label. */
function withLabels(form: HTMLFormElement, message: string): string {
  return message.replace(/^[a-z-]+(?=: )/gm, (argument) => {
    const name = argument.replace(/-(.)/g, (_match, letter: string) => letter.toUpperCase())
    const field = form.querySelector(`[name="${name}"]`)?.closest('.field, fieldset')
    return field?.firstChild?.textContent ?? argument
  })
}

export function ReportLines({ report: { done, warnings } }: { report: Report }): VNode {
  return (
    <>
      {done.length > 0 && <p class="message good">{done.join('. ')}.</p>}
      {warnings.map((warning) => (
        <p class="message warning">
          <span>
            <WithCommands text={`${warning}.`} />
          </span>
        </p>
      ))}
    </>
  )
}

type FieldProps = { label: string; hint?: string; lines?: readonly string[] } & InputHTMLAttributes

/** With `lines` it takes one value in each line. */
export function Field({ label, hint, lines, ...input }: FieldProps): VNode {
  const id = useId()
  const shared = { id, 'aria-describedby': hint && `${id}-hint`, spellcheck: false }
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {lines ? (
        <textarea
          autocapitalize="none"
          {...shared}
          name={input.name}
          rows={2}
          defaultValue={lines.join('\n')}
        />
      ) : (
        <input autocomplete="off" autocapitalize="none" {...shared} {...input} />
      )}
      {hint !== undefined && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  )
}

interface ChoicesProps {
  readonly label: string
  readonly name: string
  /** The label of each value. */
  readonly options: Readonly<Record<string, string>>
  /** An array allows several. */
  readonly chosen: string | readonly string[]
}

export function Choices({ label, name, options, chosen }: ChoicesProps): VNode {
  const type = typeof chosen === 'string' ? 'radio' : 'checkbox'
  return (
    <fieldset class={type}>
      <legend>{label}</legend>
      {Object.entries(options).map(([value, text]) => (
        <label key={value}>
          <input type={type} name={name} value={value} defaultChecked={[chosen].flat().includes(value)} />
          {text}
        </label>
      ))}
    </fieldset>
  )
}

/** The options whose labels are derived from their values. */
export function optionsOf(values: readonly string[], prefix = ''): Record<string, string> {
  return Object.fromEntries(values.map((value) => [value, prefix + value]))
}

export function textIn(form: FormData, name: string): string {
  return (form.get(name) as string | null)?.trim() ?? ''
}

/** Like the commands, it takes `a`, `a/` and `a/*`. A space around a name would make a second folder that looks like the first. */
export function folderOf(typed: string): string {
  const names = typed.split('/').map((name) => name.trim())
  if (names.at(-1) === '*') names.pop()
  return names.flatMap((name) => name && `${name}/`).join('')
}

export function listIn(form: FormData, name: string, separator: string | RegExp = '\n'): string[] {
  return textIn(form, name)
    .split(separator)
    .map((each) => each.trim())
    .filter(Boolean)
}
