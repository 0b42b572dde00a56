// Forms that show their progress and their errors, and their fields.
import type { ComponentChildren, InputHTMLAttributes, VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { messageOf } from '../format.js'
import type { Report } from '../server/responses.js'
import { Button, Failure } from './layout.js'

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
    onSubmit(new FormData(event.currentTarget as HTMLFormElement)).then(
      (report) => setState({ report }),
      (error: unknown) => setState({ error: messageOf(error) }),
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

export function ReportLines({ report: { done, warnings } }: { report: Report }): VNode {
  return (
    <>
      {done.length > 0 && <p class="message good">{done.join('. ')}.</p>}
      {warnings.map((warning) => (
        <p class="message warning">{warning}.</p>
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

export function listIn(form: FormData, name: string, separator: string | RegExp = '\n'): string[] {
  return textIn(form, name)
    .split(separator)
    .map((each) => each.trim())
    .filter(Boolean)
}
