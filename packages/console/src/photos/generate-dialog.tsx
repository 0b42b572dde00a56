// Generates the thumbnails of a folder in two steps: the user chooses the variants, and then confirms the plan.
import { ask } from '../components/dialog.js'
import { Field, listIn } from '../components/form.js'
import { WithCommands } from '../components/layout.js'
import { navigate } from '../route.js'
import { getJson, longTimeoutMs, postJson } from '../server/requests.js'
import type { GenerationPlanView, GenerationState } from '../server/responses.js'

export async function askToGenerate(bucket: string, prefix: string): Promise<void> {
  const state = await getJson<GenerationState>('generation').catch(() => undefined)
  const title = 'Generate thumbnails'
  const sent = { query: { bucket }, timeoutMs: longTimeoutMs }

  async function showPlan(form: FormData): Promise<void> {
    const wanted = { prefix, variants: listIn(form, 'variants') }
    const { variants, objects, lines, warnings } = await postJson<GenerationPlanView>(
      'generation-plan',
      wanted,
      sent,
    )
    async function start(): Promise<void> {
      await postJson('generation', { prefix, variants, objects }, sent)
      navigate({ view: 'health' })
    }
    ask(title, { action: 'Generate', onSubmit: start }, [
      lines.map((line) => <p>{line}</p>),
      warnings.map((warning) => (
        <p class="message warning">
          <span>
            <WithCommands text={warning} />
          </span>
        </p>
      )),
    ])
  }

  const hint =
    'One per line: a query string such as w=400, or a named size. The server generates those that are missing, ' +
    `for every photo in this ${prefix === '' ? 'bucket' : 'folder and its subfolders'}.`
  const field = <Field label="Variants" name="variants" lines={state?.presets ?? []} hint={hint} />
  ask(title, { action: 'Show the plan', onSubmit: showPlan }, field)
}
