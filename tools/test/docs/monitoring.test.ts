// The alerts for Prometheus and the dashboard for Grafana use only metrics that the daemons really export.
import { openServer } from '@backpack/coordinator/server'
import { Replicator } from '@backpack/replicator'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'

const log = pino({ level: 'silent' })

async function metricsAt(url: string): Promise<string[]> {
  const text = await (await fetch(`${url}-/metrics`)).text()
  return [...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name = '']) => name)
}

test('every metric in docs/alerts.yaml and docs/grafana.json is exported', async () => {
  const directory = temporaryDirectory()
  const server = await openServer({ directory, store: { durability: 'os' }, log, onFatal: () => undefined })
  onTestFinished(() => server.close())
  const combined = await server.coordinator.listenCombined({ host: '127.0.0.1', port: 0 })
  const other = temporaryDirectory()
  const replicator = await Replicator.open({
    cluster: { file: join(other, 'cluster.json') },
    queue: { directory: join(other, 'queue') },
    port: 0,
  })
  onTestFinished(() => replicator.close())
  const urls = [combined.url, replicator.url?.replace(/\/?$/, '/') ?? '']
  const exported = new Set((await Promise.all(urls.map(metricsAt))).flat())
  for (const file of ['alerts.yaml', 'grafana.json']) {
    const text = readFileSync(new URL(`../../../docs/${file}`, import.meta.url), 'utf8')
    const used = new Set([...text.matchAll(/\bbackpack_\w+/g)].map(([name]) => name.replace(/_bucket$/, '')))
    expect(used.size, file).toBeGreaterThan(3)
    expect(
      [...used].filter((name) => !exported.has(name)),
      file,
    ).toEqual([])
  }
})
