// What a failure means. Errors arrive from the workers as plain data, and vitest gives its own no codes, so their text decides.
import type { SerializedError, TestModule } from 'vitest/node'

/** The most serious comes first. */
const kinds = ['Wrong result', 'No progress', 'Too little exercised'] as const

export type FailureKind = (typeof kinds)[number]

/** The timeouts of tests, hooks and signals, and the ends of expect.poll(), vi.waitFor() and until(). */
const waitHasEnded =
  /(?:Test|Hook) timed out in|^\w*TimeoutError|__VITEST_POLL_CHAIN__|did not succeed in time|Timed out in wait|in vain until/m
/** eventually() of the model tests throws the fault that has not ended, so it is the first frame of the stack. */
const faultHasLasted = /(?<!\n +at .*)\n +at (?:\w+\.)?eventually /

/** The most serious kind among the errors of one test. */
export function failureKindOf(errors: readonly SerializedError[]): FailureKind {
  return kinds.find((kind) => errors.some((error) => kindOf(error) === kind)) ?? 'Wrong result'
}

/** What expectExercised() has noted instead of failing, with the name of each test. */
export function shortfallsOf(module: TestModule): string[] {
  return [...module.children.allTests()].flatMap((test) =>
    (test.meta().shortfalls ?? []).map((shortfall) => `${test.fullName}: ${shortfall}`),
  )
}

function kindOf({ name, message, stack, cause }: SerializedError): FailureKind {
  if (String(message).startsWith('Too little exercised')) return 'Too little exercised'
  const text = [name, message, stack].join('\n')
  if (waitHasEnded.test(text) || faultHasLasted.test(text)) return 'No progress'
  return cause ? kindOf(cause) : 'Wrong result'
}
