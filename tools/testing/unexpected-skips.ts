// A test that skips itself checks nothing. So it fails a run that has a record, unless it declares that the skip is expected.
import type { TestCase, TestModule } from 'vitest/node'

export const maySkipTag = 'may-skip'

export function unexpectedSkipsOf(module: TestModule): TestCase[] {
  // A hook that fails skips its tests, and is already counted as a failure.
  if (module.state() === 'failed') return []
  return [...module.children.allTests('skipped')].filter(({ tags }) => !tags.includes(maySkipTag))
}
