import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'

export type LogLine = Record<string, unknown>

/** A path for the option `requestLog`, and what has been written there. */
export function requestLogFile(path = join(temporaryDirectory(), 'requests.jsonl')) {
  const text = () => (existsSync(path) ? readFileSync(path, 'utf8') : '')
  const lines = () =>
    text()
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as LogLine)
  let seen = 0

  /** Expects exactly these lines since the last call, in any order. Their times are left out. */
  async function expectNew(...wanted: LogLine[]): Promise<void> {
    await expect.poll(() => lines().length, { timeout: 30_000 }).toBeGreaterThanOrEqual(seen + wanted.length)
    const added = lines().slice(seen)
    seen += added.length
    expect(added.map(({ time: _, ...line }) => line)).toEqual(expect.arrayContaining(wanted))
    expect(added).toHaveLength(wanted.length)
  }

  return { path, text, lines, expectNew }
}
