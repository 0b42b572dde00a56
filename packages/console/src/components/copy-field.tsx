import type { VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import type { Parent } from './layout.js'

/** A text with a button that copies it. The children stand below it. */
export function CopyField({ label, text, children }: Parent<{ label: string; text: string }>): VNode {
  const area = useRef<HTMLTextAreaElement>(null)
  const [copied, setCopied] = useState('')
  async function copy(): Promise<void> {
    area.current?.select()
    // Pages on plain HTTP have no navigator.clipboard. If both ways fail, the text stays selected.
    const written =
      isSecureContext &&
      navigator.clipboard.writeText(text).then(
        () => true,
        () => false,
      )
    if ((await written) || document.execCommand('copy')) setCopied(text)
  }
  return (
    <div class="field copy">
      <span aria-hidden="true">{label}</span>
      <div class="row">
        <textarea
          ref={area}
          aria-label={label}
          rows={text.split('\n').length}
          wrap="off"
          value={text}
          readOnly
        />
        <button type="button" onClick={() => void copy()} onBlur={() => setCopied('')} aria-live="polite">
          {copied === text ? 'Copied' : 'Copy'}
          <span class="unseen"> {label}</span>
        </button>
      </div>
      {children}
    </div>
  )
}
