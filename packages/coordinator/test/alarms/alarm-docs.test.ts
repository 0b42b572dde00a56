// docs/coordinator-metrics.md, the alerts for Prometheus and the source name the same alarms.
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { alarmKinds } from '../../src/alarms/alarm-kinds.js'

const rulesFile = fileURLToPath(new URL('../../../../docs/alerts.yaml', import.meta.url))
const docs = readFileSync(new URL('../../../../docs/coordinator-metrics.md', import.meta.url), 'utf8')

interface Rule {
  readonly alert: string
  readonly expr: string
  readonly labels: { readonly severity: string }
  readonly annotations: { readonly summary: string; readonly description: string }
}

function readRules(): Rule[] {
  const { groups } = parse(readFileSync(rulesFile, 'utf8')) as { groups: { rules: Rule[] }[] }
  return groups.flatMap(({ rules }) => rules)
}

test('every alarm has a row in the documentation', () => {
  const rows = [...docs.matchAll(/^\| `([A-Z_]+)` \| .*$/gm)].map(([row]) => row)
  expect(rows).toEqual(
    Object.entries(alarmKinds).map(([code, { severity, meaning, remedy }]) => {
      return `| \`${code}\` | ${severity} | ${meaning} | ${remedy} |`
    }),
  )
})

test('every alarm has an alert with the same severity, meaning and remedy', () => {
  const found = readRules().flatMap(
    ({ expr, labels: { severity }, annotations: { summary, description } }) => {
      const code = /code="([A-Z_]+)"/.exec(expr)?.[1]
      return code === undefined
        ? []
        : [[code, { severity, meaning: summary.replace(/ \(.*/, ''), remedy: description }]]
    },
  )
  expect(Object.fromEntries(found)).toEqual(alarmKinds)
})

test('Prometheus takes the rules, and alerts once of what two coordinators see', async () => {
  const promtool = (args: readonly string[]) => promisify(execFile)('promtool', args)
  await promtool(['check', 'rules', rulesFile])
  const labels = 'code="NODE_DOWN",severity="warning",shard="1",node="4"'
  const series = ['one', 'two'].map((instance) => {
    return { series: `backpack_coordinator_alarms{${labels},instance="${instance}"}`, values: '1x20' }
  })
  const { meaning, remedy } = alarmKinds.NODE_DOWN
  const alert = {
    exp_labels: { severity: 'warning', shard: '1', node: '4' },
    exp_annotations: { summary: `${meaning} (node 4 of shard 1)`, description: remedy },
  }
  const alertname = 'BackpackNodeDown'
  const tests = join(temporaryDirectory(), 'tests.yaml')
  // JSON is YAML, too.
  const cases = [
    { eval_time: '1m', alertname, exp_alerts: [] },
    { eval_time: '10m', alertname, exp_alerts: [alert] },
  ]
  const content = {
    rule_files: [rulesFile],
    tests: [{ interval: '1m', input_series: series, alert_rule_test: cases }],
  }
  writeFileSync(tests, JSON.stringify(content))
  await promtool(['test', 'rules', tests])
})
