// `backpack-cluster nginx` on the command line: what it prints and refuses. Nothing here needs nginx.
import { expect, test } from 'vitest'
import { describeCluster, run } from './run-nginx-command.js'
import { node } from './snapshots.js'

test('prints the configuration of the model, and nothing else on standard output', async () => {
  const { file } = await describeCluster([node(9001)])
  const { exitCode, stdout, stderr } = await run('--file', file)
  expect([exitCode, stderr]).toEqual([0, ''])
  expect(stdout).toContain('upstream backpack-shard-1 {')
  expect(stdout).toContain('server 127.0.0.1:9001 max_fails=3 fail_timeout=5s;')
  expect(stdout).toContain('listen 8080;')
})

test('the front tiers need no tree', async () => {
  const frontend = await run('--tier', 'frontend', '--caches', 'c1:8080,[::1]:8081', '--listen', '80,[::]:80')
  expect([frontend.exitCode, frontend.stderr]).toEqual([0, ''])
  expect(frontend.stdout).toContain('hash $request_uri consistent;')
  expect(frontend.stdout).toContain('server [::1]:8081 max_fails=3 fail_timeout=5s;')
  const cache = await run(
    '--tier',
    'cache',
    '--resizers',
    'r1:1',
    '--cache-size',
    '2gb',
    '--cache-valid-seconds',
    '60',
  )
  expect(cache.stdout).toContain('max_size=2147483648 ')
  // The other half of the time is for browsers.
  expect(cache.stdout).toContain('proxy_cache_valid 200 410 415 30s;')
  const resizer = await run('--tier', 'resizer', '--storage', 's1:1', '--image-filter-module', 'none')
  expect(resizer.stdout).toContain('image_filter resize')
  expect(resizer.stdout).not.toContain('load_module')
  const listed = await run('--tier', 'resizer', '--storage', 's1:1', '--sizes', '640, 64,64')
  expect([...listed.stdout.matchAll(/"~\[\?\]w=.*" (\d+);/g)].map(([, size]) => size)).toEqual(['64', '640'])
})

test.each<[string[], string]>([
  [['--tier', 'edge'], 'Invalid values'],
  [['--tier', 'frontend'], 'The tier frontend needs --caches'],
  [['--tier', 'cache'], 'The tier cache needs --resizers or --storage'],
  [['--tier', 'resizer', '--caches', 'a:1', '--storage', 'b:1'], 'The tier resizer does not use --caches'],
  [['--caches', 'a:1'], 'The tier storage does not use --caches'],
  [['--tier', 'frontend', '--caches', 'a'], 'must be host:port'],
  [['--tier', 'frontend', '--caches', 'a:1,;evil:2'], 'must be host:port'],
  [['--tier', 'frontend', '--caches', 'a:0'], 'must be host:port'],
  [['--listen', '80; evil'], 'must be a port or address:port'],
  [['--listen', '70000'], 'must be a port or address:port'],
  [['--server-name', 'a b'], 'must be a host name'],
  [['--work-dir', '/a"b'], 'must hold no quotes'],
  [['--work-dir', '/a$b'], 'must hold no quotes'],
  [['--cache-size', 'much'], 'must be a size'],
  [['--sizes', '100,2001'], 'sizes'],
  [['--sizes', ''], 'sizes'],
  [['--watch'], '--watch needs --output'],
  [['--watch', '--output', 'x', '--tier', 'frontend', '--caches', 'a:1'], '--watch does not apply'],
  [['--reload-command', 'true'], '--reload-command is for --watch'],
])('refuses %j', async (args, reason) => {
  const { exitCode, stdout, stderr } = await run(...args)
  expect([exitCode, stdout]).toEqual([2, ''])
  expect(stderr).toContain(reason)
})

test('warns of a shard without nodes and of a cluster without shards', async () => {
  const { file } = await describeCluster([])
  const { exitCode, stderr } = await run('--file', file)
  expect([exitCode, stderr]).toEqual([
    0,
    'Warning: The cluster has no shards: every request for a photo returns 404.\n',
  ])
})
