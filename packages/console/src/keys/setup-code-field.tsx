import type { VNode } from 'preact'
import { Field } from '../components/form.js'
import { setupCode } from '../server/requests.js'

/** A server without keys requires the code for whatever would otherwise need an admin key. */
export function SetupCodeField(): VNode {
  return (
    <Field
      label="Setup code"
      hint="The server prints it when it starts."
      pattern="[ -~]+"
      required
      defaultValue={setupCode.value}
      onInput={(event) => (setupCode.value = event.currentTarget.value)}
    />
  )
}
