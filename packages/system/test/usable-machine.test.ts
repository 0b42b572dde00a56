import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { usableCores } from '../src/usable-machine.js'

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
  const root = temporaryDirectory()
  const below = Object.entries(files).map(([path, text]) => [`sys/fs/cgroup/${path}`, text] as const)
  for (const [path, text] of [['proc/self/cgroup', groups] as const, ...below]) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  expect(usableCores(root)).toBe(cores)
})
