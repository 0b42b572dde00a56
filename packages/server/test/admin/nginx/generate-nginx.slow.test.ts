// Generated configurations for models of every kind, each checked by a real nginx -t.
// @module-tag nginx
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { describe, expect, test } from 'vitest'
import { checkText } from '../../../src/admin/nginx/configuration-file.js'
import { generateNginx } from '../../../src/admin/nginx/generate-nginx.js'
import type { NginxOptions } from '../../../src/admin/nginx/nginx-options.js'
import { nginxTiers } from '../../../src/admin/nginx/nginx-tiers.js'
import { addressesFor, nginxOptions, node, snapshotOf, some } from './snapshots.js'

const work = commonTemporaryDirectory()
const port = await freePort()

function optionsIn(options: Partial<NginxOptions> = {}): NginxOptions {
  return nginxOptions({
    listen: [`127.0.0.1:${port}`],
    workDirectory: work,
    cacheDirectory: `${work}/cache`,
    ...options,
  })
}

describe('nginx -t passes without a warning', () => {
  const many = Object.fromEntries(Array.from({ length: 1_000 }, (_, index) => [String(index), some]))
  const named = Object.fromEntries(
    Array.from({ length: 300 }, (_, index) => [`shard-${index}_of-the-cluster`, some]),
  )

  test.each(nginxTiers)('the tier %s, in a work directory', async (tier) => {
    const { text } = generateNginx(snapshotOf({ 1: some }), optionsIn({ tier, ...addressesFor(tier) }))
    expect(await checkText(text)).toEqual({ verdict: 'fine', remarks: '' })
  })

  test.each<[string, ReturnType<typeof snapshotOf>]>([
    ['no shards', snapshotOf({})],
    ['a shard without stores', snapshotOf({ 1: [] })],
    ['only one store', snapshotOf({ 1: [node(9001)] })],
    ['three shards of two', snapshotOf({ 1: some, 2: some, 3: some })],
    ['a store twice', snapshotOf({ 1: [node(9001), node(9001)] })],
    ['IPv6 addresses', snapshotOf({ 1: [node(9001, '::1'), node(9002, 'fd00::5')] })],
    [
      'ids that nginx has a meaning for',
      snapshotOf({ default: some, include: some, volatile: some, hostnames: some }),
    ],
    [
      'ids that differ in case',
      snapshotOf({ a: some, A: some, 'a-2': some, aB: some, AB: some, Ab: some, ab: some }),
    ],
    [
      'the longest ids',
      snapshotOf({ ['1'.repeat(32)]: some, ['x'.repeat(32)]: some, ['_'.repeat(32)]: some }),
    ],
    ['a thousand shards', snapshotOf(many)],
    ['hundreds of named shards', snapshotOf(named)],
  ])('a model of %s', async (_, snapshot) => {
    const { text } = generateNginx(snapshot, optionsIn())
    expect(await checkText(text)).toEqual({ verdict: 'fine', remarks: '' })
  })

  test.each<[string, Partial<NginxOptions>]>([
    [
      'names and several ports',
      { serverNames: ['a.example.com', '*.b.example.com'], listen: [`127.0.0.1:${port}`, `[::1]:${port}`] },
    ],
    ['a path with spaces', { cacheDirectory: `${work}/a; b {c} 'd'` }],
    ['the smallest cache', { cacheSizeBytes: 1, cacheValidSeconds: 1 }],
    ['a huge cache', { cacheSizeBytes: 20 * 2 ** 40 }],
    ['a pid file of its own', { pidFile: `${work}/other.pid` }],
  ])('a cache with %s', async (_, options) => {
    const { text } = generateNginx(snapshotOf({}), optionsIn({ tier: 'cache', resizers: some, ...options }))
    expect(await checkText(text)).toEqual({ verdict: 'fine', remarks: '' })
  })
})
