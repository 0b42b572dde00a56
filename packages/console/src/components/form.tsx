// Forms that show their progress and their errors, and their fields.
import type { ComponentChildren, InputHTMLAttributes, VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { messageOf } from '../format.js'
import type { Report } from '../server/responses.js'
import { Failure } from './layout.js'

export interface FormProps {
  /** The label of the button. */
  readonly action: string
  readonly isDestructive?: boolean
  readonly onSubmit: (form: FormData) => Promise<Report | void>
  readonly onCancel?: () => void
  readonly children?: ComponentChildren
}

export function Form({ action, isDestructive = false, onSubmit, onCancel, children }: FormProps): VNode {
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
    <form onSubmit={submit} aria-busy={state.isBusy}>
      {children}
      {state.error !== undefined && <Failure message={state.error} />}
      <div role="status">{state.report ? <ReportLines report={state.report} /> : null}</div>
      <div class="row actions">
        {onCancel && (
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        )}
        <button type="submit" class={isDestructive ? 'destructive' : 'primary'} aria-disabled={state.isBusy}>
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
  const shared = {
    id,
    'aria-describedby': hint && `${id}-hint`,
    spellcheck: false,
    autocapitalize: 'none',
  } as const
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {lines ? (
        <textarea {...shared} name={input.name} rows={2} defaultValue={lines.join('\n')} />
      ) : (
        <input autocomplete="off" {...shared} {...input} />
      )}
      {hint !== undefined && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  )
}

interface ChoicesProps {
  readonly label: string
  readonly name: string
  /** The label of each value. */
  readonly options: readonly (readonly [value: string, label: string])[]
  /** An array allows several. */
  readonly chosen: string | readonly string[]
}

export function Choices({ label, name, options, chosen }: ChoicesProps): VNode {
  const isSingle = typeof chosen === 'string'
  return (
    <fieldset class={isSingle ? '' : 'several'}>
      <legend>{label}</legend>
      {options.map(([value, text]) => (
        <label key={value}>
          <input
            type={isSingle ? 'radio' : 'checkbox'}
            name={name}
            value={value}
            defaultChecked={[chosen].flat().includes(value)}
          />
          {text}
        </label>
      ))}
    </fieldset>
  )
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
