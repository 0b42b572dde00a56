// The one port of a server exports everything that the dashboard and the alerts query.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { started } from './started.js'

async function scrape(): Promise<string> {
  const disks = [temporaryDirectory(), temporaryDirectory()]
  const { status, get } = await started({ directory: temporaryDirectory(), disks })
  expect(await status('PUT', '/photos/cat', 'meow')).toBe(200)
  await get('/-/metrics')
  return String(await get('/-/metrics'))
}

test('the metrics of all parts of a server are on its port, each once', async () => {
  const text = await scrape()
  const types = [...text.matchAll(/^# TYPE (\S+) (\S+)/gm)].map(([, name = '', type]) => ({ name, type }))
  const names = types.map(({ name }) => name)
  expect(names).toEqual([...new Set(names)])
  const series = text.match(/^[^#\n].*(?= )/gm) ?? []
  expect(series).toEqual([...new Set(series)])

  for (const file of ['alerts.yaml', 'grafana.json']) {
    const queries = readFileSync(new URL(`../../../../docs/${file}`, import.meta.url), 'utf8')
    expect(names, file).toEqual(
      expect.arrayContaining([...new Set(queries.match(/\bbackpack_\w+?(?=(?:_bucket)?\b)/g))]),
    )
  }
  for (const node of [1, 2]) expect(series).toContain(`backpack_available_bytes{node="${node}"}`)
  expect(series).toContain('backpack_replicator_copied_total')

  expect(types.filter(({ name, type }) => type === 'counter' && !name.endsWith('_total'))).toEqual([])
  expect(text).toContain('\nbackpack_coordinator_files_uploaded_total 1\n')
  expect(text).toContain('\nbackpack_coordinator_node_write_failures_total{node="2"} 0\n')
})
