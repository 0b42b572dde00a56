import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { bundleSource } from '@backpack/test-cluster/bundle-source'

let bundle: string | undefined

function runMeasured(work: 'busy' | 'at rest' | 'bursts'): string {
  bundle ??= bundleSource(join(import.meta.dirname, 'helpers/measured-main.ts'))
  return execFileSync(process.execPath, [bundle, work], { encoding: 'utf8', timeout: 60_000 })
}

test('an idle process is not woken to be measured', () => {
  // The timer of Prometheus's client alone wakes it a hundred times.
  expect(Number(runMeasured('at rest'))).toBeLessThan(50)
})

test('a busy process reports its event loop lag', () => {
  const metrics = runMeasured('busy')
  const secondsOf = (kind: string) => {
    return Number(new RegExp(`^nodejs_eventloop_lag_${kind}_seconds (.*)$`, 'm').exec(metrics)?.[1])
  }
  expect(secondsOf('max')).toBeGreaterThanOrEqual(0.05)
  expect(secondsOf('p50')).toBeGreaterThan(0)
  expect(secondsOf('min')).toBeLessThanOrEqual(secondsOf('mean'))
  expect(secondsOf('mean')).toBeLessThanOrEqual(secondsOf('max'))
})

test('a rest between two busy periods is no lag', () => {
  const seconds = Number(runMeasured('bursts'))
  expect(seconds).toBeGreaterThan(0)
  // Measuring pauses for at least two of the four seconds.
  expect(seconds).toBeLessThan(1.9)
})
