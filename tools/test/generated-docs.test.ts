// Generates the reference pages. `npm run docs` runs this file with --update, which writes them instead of comparing them.
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { renderAlarms, renderErrors, renderMetrics } from '../docs/catalogues.js'
import { renderCommands } from '../docs/commands.js'
import { renderConfiguration } from '../docs/configuration.js'
import { readText, root } from '../docs/markdown.js'
import { renderRecords } from '../docs/records.js'

/** The text above it is written by hand. */
const marker = '<!-- Everything below is generated. Edit the source, then run `npm run docs`. -->'
const notice = '_The rest of this page is generated from the source code by `npm run docs`._'

test.for([
  ['commands', renderCommands],
  ['configuration', renderConfiguration],
  ['errors', renderErrors],
  ['metrics', renderMetrics],
  ['alarms', renderAlarms],
  ['records', renderRecords],
] as const)('the reference of %s is current; if not, run `npm run docs`', async ([name, render]) => {
  const path = `docs/reference/${name}.md`
  const [introduction = ''] = readText(path).split(marker)
  const blocks = [introduction.trim(), marker, notice, ...render()].filter((block) => block !== '')
  await expect(`${blocks.join('\n\n')}\n`).toMatchFileSnapshot(fileURLToPath(new URL(path, root)))
})
