import { expect, test } from 'vitest'
import { optionsOfDrill } from '../../src/backup/drill.js'

test('a drill inherits no address, and no alert or heartbeat URL from a file or from the environment', () => {
  const given = { host: '10.0.0.5', port: '80', workers: '2', 'heartbeat-url-file': '/etc/heartbeat' }
  const options = Object.entries(given).map(([name, value]) => ({ name, value }))
  const record = optionsOfDrill({ format: 1, options, secrets: ['BACKPACK_ALERT_URL'] })
  expect(record.options.map(({ name, value }) => `${name}=${value}`)).toEqual(['workers=2', 'port=0'])
  expect(record.secrets).toEqual([])
})
