import { bundleSource } from '@backpack/test-cluster/bundle-source'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { machineMemory } from '../src/usable-machine.js'
import { LimitWarning } from '../src/watch-limits.js'

test('a warning ignores short peaks and dips, and a use that stays near its beginning', () => {
  const warning = new LimitWarning()
  const play = (...levels: number[]) =>
    levels.map((level) => warning.next({ level, message: 'x' }) ?? '-').join('')
  expect(play(2, 2, 0.95, 2, 2, 0)).toBe('------')
  expect(play(1, 1, 1)).toBe('--x')
  expect(play(0, 0, 0, 0, 0, 0.95, 0.95)).toBe('xxxxxxx')
  expect(play(0.8, 0.8, 0.8, 0.8, 0.8, 0.8, 0.95)).toBe('xxxxx--')
})

test('neither the page cache nor the cache of ZFS counts as used memory', () => {
  const root = temporaryDirectory()
  expect(machineMemory(root)).toBeUndefined()
  mkdirSync(join(root, 'proc/spl/kstat/zfs'), { recursive: true })
  writeFileSync(join(root, 'proc/meminfo'), 'MemTotal:  100 kB\nMemFree:  1 kB\nMemAvailable:  40 kB\n')
  expect(machineMemory(root)).toEqual({ usedBytes: 60 * 1024, limitBytes: 100 * 1024 })
  writeFileSync(join(root, 'proc/spl/kstat/zfs/arcstats'), 'c_min  4  1024\nsize  4  11264\n')
  expect(machineMemory(root)?.usedBytes).toBe(50 * 1024)
})

test('a large young generation does not hide that a small heap is filling', () => {
  const flags = ['--expose-gc', '--max-old-space-size=128', '--max-semi-space-size=64']
  const child = bundleSource(join(import.meta.dirname, 'heap-child.ts'))
  const { ratio } = JSON.parse(execFileSync(process.execPath, [...flags, child], { encoding: 'utf8' })) as {
    ratio: number
  }
  expect(ratio).toBeGreaterThan(0.75)
  expect(ratio).toBeLessThan(1)
})
