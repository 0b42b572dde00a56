// The alerts for Prometheus and the source name the same alarms.
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { alarmKinds } from '../../../src/core/alarms/alarm.js'

const rulesFile = fileURLToPath(new URL('../../../../../docs/alerts.yaml', import.meta.url))

interface Rule {
  readonly alert: string
  readonly expr: string
  readonly labels: { readonly severity: string }
  readonly annotations: { readonly summary: string }
}

function readRules(): Rule[] {
  const { groups } = parse(readFileSync(rulesFile, 'utf8')) as { groups: { rules: Rule[] }[] }
  return groups.flatMap(({ rules }) => rules)
}

test('every alarm has an alert with the same severity and meaning', () => {
  const found = readRules().flatMap(({ expr, labels: { severity }, annotations: { summary } }) => {
    const code = /code="([A-Z_]+)"/.exec(expr)?.[1]
    return code === undefined ? [] : [[code, { severity, meaning: summary.replace(/ \(.*/, '') }]]
  })
  expect(Object.fromEntries(found)).toEqual(alarmKinds)
})
