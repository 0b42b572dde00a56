import assert from 'node:assert'
import { afterAll, TestRunner } from 'vitest'

/** Where vitest keeps the callbacks of onTestFinished(). It has no public way to postpone them. */
interface RunningTest {
  readonly onFinished?: (() => unknown)[]
}

/**
 * Shares servers among the tests of a file or describe(), because starting them costs more than most tests do. Call it at the top
 * of that scope. The first test that calls the result runs `start`, and what that registers with onTestFinished() runs at the end
 * of the scope instead. Tests that share a fixture must pass alone and in any order.
 */
export function sharedFixture<Fixture>(start: () => Promise<Fixture>): () => Promise<Fixture> {
  let fixture: Fixture | undefined
  const cleanups: (() => unknown)[] = []
  afterAll(async () => {
    fixture = undefined
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
  })
  return async () => {
    if (fixture !== undefined) return fixture
    const test = TestRunner.getCurrentTest() as RunningTest
    const ownCount = test.onFinished?.length ?? 0
    fixture = await start()
    assert(test.onFinished, 'The fixture registered no cleanup, or vitest keeps them elsewhere')
    cleanups.push(...test.onFinished.splice(ownCount))
    return fixture
  }
}
