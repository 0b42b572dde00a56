import type { ComponentChildren, VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'

interface CopyFieldProps {
  readonly label: string
  readonly text: string
  readonly rows?: number
  /** A hint or a control below the text. */
  readonly children?: ComponentChildren
}

/** A text with a button that copies it. */
export function CopyField({ label, text, rows = 1, children }: CopyFieldProps): VNode {
  const area = useRef<HTMLTextAreaElement>(null)
  const [copied, setCopied] = useState<string>()
  async function copy(): Promise<void> {
    area.current?.select()
    // Pages on plain HTTP have no navigator.clipboard. If both ways fail, the text stays selected.
    if (isSecureContext) await navigator.clipboard.writeText(text)
    else if (!document.execCommand('copy')) return
    setCopied(text)
  }
  return (
    <div class="field copy">
      <span aria-hidden="true">{label}</span>
      <div class="row">
        <textarea ref={area} aria-label={label} rows={rows} wrap="off" value={text} readOnly />
        <button
          type="button"
          onClick={() => void copy().catch(() => undefined)}
          onBlur={() => setCopied(undefined)}
          aria-live="polite"
        >
          {copied === text ? 'Copied' : 'Copy'}
          <span class="unseen"> {label}</span>
        </button>
      </div>
      {children}
    </div>
  )
}
