// The generated text, for models of every kind, some of them hostile.
import { describe, expect, test } from 'vitest'
import { generateNginx } from '../../../src/admin/nginx/generate-nginx.js'
import { type NginxTier, nginxTiers } from '../../../src/admin/nginx/nginx-tiers.js'
import { addressesFor, nginxOptions, node, shardOf, snapshotOf, some } from './snapshots.js'

describe('hostile values of the model', () => {
  const injections = [
    'x; } } evil { ',
    'x\n  evil on;',
    'x"',
    'x\\',
    '$host',
    'x y',
    'unix:/tmp/evil',
    'x#',
    "x'",
    'x/../y',
    'x%',
    '-x',
    '',
    'ü',
    'a'.repeat(300),
    '::1%eth0',
    '1:2',
    '[::1]',
  ]

  test.each(injections)('a node at the host %j is left out, with a warning', async (host) => {
    const shards = new Map([['1', shardOf('1', [node(9001, host), node(9002)])]])
    const { text, warnings } = generateNginx({ shards }, nginxOptions())
    expect(text).toBe(generateNginx(snapshotOf({ 1: [node(9002)] }), nginxOptions()).text)
    expect(warnings).toHaveLength(1)
    expect(warnings[0]).toContain('A store of shard 1 is left out')
    expect(warnings[0]).not.toMatch(/[\u0000-\u001f]/)
  })

  test.each([0, -1, 65_536, 1.5, Number.NaN])('a node at the port %d is left out', (port) => {
    const { text } = generateNginx(snapshotOf({ 1: [node(port), node(9002)] }), nginxOptions())
    expect(text).toBe(generateNginx(snapshotOf({ 1: [node(9002)] }), nginxOptions()).text)
  })

  test.each([...injections, '1.2', '1:2', '~x', 'x'.repeat(33)])(
    'a shard with the id %j is left out, with a warning',
    (id) => {
      const shards = new Map([
        [id, shardOf(id, some)],
        ['1', shardOf('1', some)],
      ])
      const allowed = id === '-x'
      const { text, warnings } = generateNginx({ shards }, nginxOptions())
      if (!allowed) expect(text).toBe(generateNginx(snapshotOf({ 1: some }), nginxOptions()).text)
      expect(warnings).toHaveLength(allowed ? 0 : 1)
    },
  )
})

test('the same model in another order gives the same text, and nodes keep their order', () => {
  const one = generateNginx(snapshotOf({ a10: some, a9: some, B: some, b: some }), nginxOptions()).text
  const shards = new Map(['b', 'a9', 'B', 'a10'].map((id) => [id, shardOf(id, some)]))
  expect(generateNginx({ shards }, nginxOptions()).text).toBe(one)
  expect(one.indexOf('127.0.0.1:9001')).toBeLessThan(one.indexOf('127.0.0.1:9002'))
})

test('shard sizes and daemons that join and leave do not change the text', () => {
  const shard = { ...shardOf('1', some), capacityBytes: 5, currentBytes: 4, readOnly: true }
  const text = generateNginx({ shards: new Map([['1', shard]]) }, nginxOptions()).text
  expect(text).toBe(generateNginx(snapshotOf({ 1: some }), nginxOptions()).text)
})

test('the text contains the numbers of the recipe', () => {
  const { text } = generateNginx(snapshotOf({ 1: some }), nginxOptions())
  for (const part of [
    'upstream backpack-shard-1 {',
    'server 127.0.0.1:9001 max_fails=3 fail_timeout=5s;',
    'proxy_connect_timeout 5s;',
    'proxy_send_timeout 5s;',
    'proxy_read_timeout 10s;',
    'proxy_next_upstream error timeout http_404 http_502 http_504;',
  ]) {
    expect(text).toContain(part)
  }
})

test('nginx writes only below the work directory if there is one, and to its default paths otherwise', () => {
  const options = {
    cacheDirectory: '/edge/cache',
    imageFilterModule: undefined,
    storage: some,
    resizers: some,
    caches: some,
  }
  for (const tier of nginxTiers) {
    const { text } = generateNginx(
      snapshotOf({ 1: some }),
      nginxOptions({ ...options, tier, workDirectory: '/edge' }),
    )
    const paths = [...text.matchAll(/"(\/[^"]*)"/g)].map(([, path]) => path)
    const expected = [
      'nginx.pid',
      'error.log',
      'access.log',
      'client_body-temp',
      'proxy-temp',
      'fastcgi-temp',
    ]
    expected.push('uwsgi-temp', 'scgi-temp', ...(tier === 'cache' ? ['cache'] : []))
    expect(paths).toEqual(expected.map((name) => `/edge/${name}`))
    const without = generateNginx(snapshotOf({ 1: some }), nginxOptions({ ...options, tier })).text
    expect(without).not.toMatch(/^ *(pid|error_log|access_log|\w+_temp_path) /m)
  }
})

test.each(nginxTiers)('the worker processes of the tier %s share the state of each server', (tier) => {
  const snapshot = snapshotOf({ 1: some, 2: some })
  const { text } = generateNginx(snapshot, nginxOptions({ tier, ...addressesFor(tier) }))
  const groups = text.match(/^ *upstream .*\{\n.*/gm) ?? []
  expect(groups.length).toBeGreaterThan(0)
  for (const group of groups) expect(group).toMatch(/\n *zone \S+ \S+;$/)
})

test('each tier waits longer than the one behind it may take for all its attempts', () => {
  const read = (tier: NginxTier) => {
    const { text } = generateNginx(snapshotOf({}), nginxOptions({ tier, ...addressesFor(tier) }))
    return Number(/proxy_read_timeout (\d+)s;/.exec(text)?.[1])
  }
  const { text } = generateNginx(snapshotOf({}), nginxOptions())
  const tries = Number(/proxy_next_upstream_timeout (\d+)s;/.exec(text)?.[1])
  const waits = [tries + read('storage'), read('resizer'), read('cache'), read('frontend')]
  // Connecting to a dead server comes first.
  for (const [index, wait] of waits.slice(1).entries())
    expect(wait).toBeGreaterThanOrEqual((waits[index] ?? 0) + 5)
})

test('warnings report a shard without nodes, and a cluster without shards', () => {
  expect(generateNginx(snapshotOf({ 1: some, 7: [] }), nginxOptions()).warnings).toEqual([
    'Shard 7 has no stores: requests for its photos return 503',
  ])
  expect(generateNginx(snapshotOf({}), nginxOptions()).warnings).toEqual([
    'The cluster has no shards: every request for a photo returns 404',
  ])
})

test.each(['frontend', 'cache', 'resizer'] as const)(
  'the tier %s without upstream addresses throws TypeError',
  (tier) => {
    expect(() => generateNginx(snapshotOf({}), nginxOptions({ tier }))).toThrow(TypeError)
  },
)
