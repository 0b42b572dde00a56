// docs/reference/plain-api.md and docs/operations/monitoring.md, the catalogue and the source name the same codes and metrics.
import { clusterErrorCatalogue } from '@backpack/protocol'
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { responseCatalogue } from '../../src/api/common/responses.js'

/** The coordinator, and the private packages that throw for it. */
const sources = ['coordinator', 'protocol'].map((name) => new URL(`../../../${name}/src/`, import.meta.url))
const docs = readFileSync(new URL('../../../../docs/reference/plain-api.md', import.meta.url), 'utf8')
const metrics = readFileSync(new URL('../../../../docs/operations/monitoring.md', import.meta.url), 'utf8')

const text = sources
  .flatMap((source) =>
    readdirSync(source, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .map((path) => readFileSync(new URL(path, source), 'utf8')),
  )
  .join('\n')

/** Codes that only a library caller sees, or that are only logged for a node. */
const notAnswered = new Set([
  'INVALID_OPTIONS',
  'NODE_AWAY',
  'MODEL_INVALID',
  'PACKAGE_MISSING',
  'START_REFUSED',
])

test('every code that is thrown here is documented with its status, and no others', () => {
  const rows = [...docs.matchAll(/^\| `([A-Z_]+)` \| (\d{3}) \| [^|]+ \|[^|]*\|$/gm)]
  const documented = rows.map(([, code, status]) => [code, Number(status)])
  const thrown = new Set([...text.matchAll(/new ClusterError\(\s*'([A-Z_]+)'/g)].map(([, code]) => code!))
  const expected = [...thrown]
    .filter((code) => !notAnswered.has(code))
    .map((code) => [code, clusterErrorCatalogue[code as keyof typeof clusterErrorCatalogue].status])
  expect(documented.sort()).toEqual(expected.sort())
})

test('the coordinator’s own responses are documented with their statuses', () => {
  for (const [code, status] of Object.entries(responseCatalogue))
    expect(docs).toContain(`\`${code}\` (${status})`)
})

test('every metric is documented', () => {
  const names = [...text.matchAll(/this\.#registry\.(?:set|labelled)\(\s*'([a-z_]+)'/g)].map(
    ([, name]) => name!,
  )
  expect(names.length).toBeGreaterThan(15)
  for (const name of names) expect(metrics).toMatch(new RegExp(`\`${name}(\\{[a-z]+\\})?\``))
})
