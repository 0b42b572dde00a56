import { expect, test } from 'vitest'
import { withoutAlerts } from '../../src/backup/drill.js'

test('a drill inherits no alert or heartbeat URL, from a file or from the environment', () => {
  const port = { name: 'port', value: '80' }
  const options = [port, { name: 'heartbeat-url-file', value: '/etc/heartbeat' }]
  const record = withoutAlerts({ format: 1, options, secrets: ['BACKPACK_ALERT_URL'] })
  expect([record.options, record.secrets]).toEqual([[port], []])
})
