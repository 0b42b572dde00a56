import { expect, onTestFinished, test, vi } from 'vitest'
import { RecentDeletes } from '../../src/names/recent-deletes.js'

test('the time since a delete is exact for a minute, and a lower bound afterwards', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => now.mockRestore())
  const deletes = new RecentDeletes()
  for (const [name, atMs] of Object.entries({ a: 1_000, b: 2_000, c: 50_000, d: 99_000 })) {
    now.mockReturnValue(atMs)
    deletes.note(name)
  }
  now.mockReturnValue(100_000)
  expect(deletes.msSinceLast({ from: 'a', to: undefined })).toBe(1_000)
  expect(deletes.msSinceLast({ from: 'a', to: 'd' })).toBe(50_000)
  // The search ends at b.
  expect(deletes.msSinceLast({ from: 'a', to: 'b' })).toBe(98_000)
})
