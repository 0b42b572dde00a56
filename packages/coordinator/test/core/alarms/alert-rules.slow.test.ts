// docs/alerts.yaml, checked by promtool.
// @module-tag promtool
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { alarmKinds } from '../../../src/core/alarms/alarm.js'

const rulesFile = fileURLToPath(new URL('../../../../../docs/alerts.yaml', import.meta.url))

test('Prometheus accepts the rules, and alerts once for an alarm of two coordinators', async () => {
  const promtool = (args: readonly string[]) => promisify(execFile)('promtool', args)
  await promtool(['check', 'rules', rulesFile])
  const labels = 'code="NODE_DOWN",severity="warning",shard="1",node="4"'
  const series = ['one', 'two'].map((instance) => {
    return { series: `backpack_coordinator_alarms{${labels},instance="${instance}"}`, values: '1x20' }
  })
  const { meaning } = alarmKinds.NODE_DOWN
  const remedy = '`backpack status` shows the remedy. With separate daemons, run `backpack-cluster status`.'
  const alert = {
    exp_labels: { severity: 'warning', shard: '1', node: '4' },
    exp_annotations: { summary: `${meaning} (store 4 of shard 1)`, description: remedy },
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
  expect((await promtool(['test', 'rules', tests])).stdout).toContain('SUCCESS')
})
