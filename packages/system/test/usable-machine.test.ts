import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import {
  spareMemoryBytes,
  spareUnderLimitBytes,
  usableCores,
  usableMemoryBytes,
  userCpuMs,
} from '../src/usable-machine.js'

const all = availableParallelism()
const v1 = (quota: string) => ({ 'cpu/cpu.cfs_quota_us': quota, 'cpu/cpu.cfs_period_us': '100000\n' })

test.each([
  ['no quota', '0::/\n', { 'cpu.max': 'max 100000\n' }, all],
  ['a container', '0::/\n', { 'cpu.max': '150000 100000\n' }, 1],
  ['less than a core', '0::/\n', { 'cpu.max': '20000 100000\n' }, 1],
  ['a slice of systemd', '0::/a/b\n', { 'a/cpu.max': '100000 100000\n', 'a/b/cpu.max': 'max 100000\n' }, 1],
  ['cgroup v1', '4:cpu,cpuacct:/docker/1\n', v1('100000\n'), 1],
  ['cgroup v1 without a quota', '4:cpu,cpuacct:/\n', v1('-1\n'), all],
])('%s', (_, groups, files, cores) => {
  expect(usableCores(rootWith(groups, files))).toBe(cores)
})

const stat = 'anon 300\nfile 600\nshmem 20\nanon_thp 100\nactive_anon 300\n'

test.each([
  ['a container', '0::/\n', { 'memory.max': '1000\n', 'memory.stat': stat }],
  ['a throttled unit', '0::/\n', { 'memory.max': 'max\n', 'memory.high': '1000\n', 'memory.stat': stat }],
  ['a slice', '0::/a/b\n', { 'a/memory.max': '1000\n', 'a/memory.stat': stat, 'a/b/memory.max': 'max\n' }],
  [
    'cgroup v1',
    '4:memory:/docker/1\n',
    {
      'memory/memory.limit_in_bytes': '1000\n',
      'memory/memory.stat': 'rss 9\ntotal_cache 600\ntotal_rss 300\ntotal_rss_huge 100\ntotal_shmem 20\n',
    },
  ],
])('the page cache counts as spare memory in %s', (_, groups, files) => {
  const root = rootWith(groups, files)
  expect([usableMemoryBytes(root), spareMemoryBytes(root)]).toEqual([1000, 680])
})

test('a small machine limits the spare memory without a cgroup', () => {
  const root = rootWith('', {})
  writeFileSync(join(root, 'proc/meminfo'), 'MemTotal:  1000 kB\nMemAvailable:  300 kB\n')
  expect([spareMemoryBytes(root), spareUnderLimitBytes(root)]).toEqual([300 * 1024, Infinity])
})

test('the CPU time of a process is the one that Node reports', { tags: ['linux'] }, () => {
  const beforeMs = process.cpuUsage().user / 1000
  const foundMs = userCpuMs(process.pid)
  expect(foundMs).toBeGreaterThan(beforeMs - 20)
  expect(foundMs).toBeLessThan(process.cpuUsage().user / 1000 + 20)
  expect(userCpuMs(undefined)).toBeUndefined()
})

test('without a limit, the spare memory is infinite', () => {
  const files = { 'memory.max': 'max\n', 'memory/memory.limit_in_bytes': '9223372036854771712\n' }
  expect(spareMemoryBytes(rootWith('', files))).toBe(Infinity)
})

function rootWith(groups: string, files: Record<string, string>): string {
  const root = temporaryDirectory()
  const below = Object.entries(files).map(([path, text]) => [`sys/fs/cgroup/${path}`, text] as const)
  for (const [path, text] of [['proc/self/cgroup', groups] as const, ...below]) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return root
}
