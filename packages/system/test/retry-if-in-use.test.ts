import { expect, onTestFinished, test, vi } from 'vitest'
import { retryIfInUse } from '../src/retry-if-in-use.js'

test.each([
  ['win32', 'EPERM', 'renamed', 3],
  ['win32', 'ENOENT', 'ENOENT', 1],
  ['linux', 'EPERM', 'EPERM', 1],
] as const)('on %s, a rename that fails twice with %s ends as %s', async (platform, code, outcome, calls) => {
  const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
  onTestFinished(() => spy.mockRestore())
  const error = Object.assign(new Error(code), { code })
  const rename = vi.fn<() => Promise<void>>().mockRejectedValueOnce(error).mockRejectedValueOnce(error)
  const result = await retryIfInUse(rename).then(
    () => 'renamed',
    () => code,
  )
  expect([result, rename.mock.calls.length]).toEqual([outcome, calls])
})
