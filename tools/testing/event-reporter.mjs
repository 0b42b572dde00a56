// @ts-check
// Runs inside vitest and tells the process that started it how far the tests are.

/** @import { TestCase, TestModule, TestSpecification } from 'vitest/node' */

/**
 * The messages to the other process.
 *
 * @typedef {{ kind: 'start', files: readonly string[] }
 *   | { kind: 'begin', file: string }
 *   | { kind: 'end', file: string, passed: number, skipped: number, durationMs: number, failures: readonly Failure[] }
 *   | { kind: 'finish', errors: readonly string[] }} TestEvent
 *
 * @typedef {object} Failure
 * @property {string} [test] its full name; missing when the file itself could not be run
 * @property {string} reason the message and where it comes from
 */

export class EventReporter {
  /** When `npm test` has ended, nobody waits for its tests. So they end too. */
  onInit() {
    process.once('disconnect', () => process.exit(1))
    // The listener alone would keep a finished run from ending.
    process.channel?.unref()
  }

  /** @param {readonly TestSpecification[]} specifications */
  onTestRunStart(specifications) {
    tell({ kind: 'start', files: specifications.map(({ moduleId }) => moduleId) })
  }

  /** @param {TestModule} module */
  onTestModuleQueued({ moduleId }) {
    tell({ kind: 'begin', file: moduleId })
  }

  /** @param {TestModule} module */
  onTestModuleEnd(module) {
    const tests = [...module.children.allTests()]
    const inState = (/** @type {string} */ state) => tests.filter((test) => test.result().state === state)
    const { duration, setupDuration, collectDuration } = module.diagnostic()
    tell({
      kind: 'end',
      file: module.moduleId,
      passed: inState('passed').length,
      skipped: inState('skipped').length,
      durationMs: duration + setupDuration + collectDuration,
      failures: [...inState('failed').map(describeTest), ...describeErrors(module)],
    })
  }

  /**
   * @param {readonly TestModule[]} _modules
   * @param {readonly import('vitest').SerializedError[]} unhandledErrors
   */
  onTestRunEnd(_modules, unhandledErrors) {
    tell({ kind: 'finish', errors: unhandledErrors.map(describeUnhandled) })
  }
}

/** Errors of the file's hooks, and errors that kept it from being loaded. @param {TestModule} module */
function describeErrors(module) {
  const suites = [...module.children.allSuites()]
  return [module, ...suites].flatMap((each) =>
    each.errors().map((error) => ({ reason: describeError(error) })),
  )
}

/** Its stack seldom leads to a test. @param {import('vitest').SerializedError} error */
function describeUnhandled(error) {
  const ran = [error['VITEST_TEST_PATH'], error['VITEST_TEST_NAME']].filter(
    (part) => typeof part === 'string',
  )
  return `${ran.length === 0 ? '' : `during or after ${ran.join(' › ')}\n`}${describeError(error)}`
}

/** @param {TestCase} test */
function describeTest(test) {
  const errors = test.result().errors ?? []
  return { test: test.fullName, reason: errors.map(describeError).join('\n') }
}

/** @param {{ message: string, stack?: string, stacks?: { file: string, line: number, column: number }[] }} error */
function describeError({ message, stack, stacks }) {
  const [place] = stacks ?? []
  if (place !== undefined) return `${message}\nat ${place.file}:${place.line}:${place.column}`
  return stack?.includes(message) === true ? stack : message
}

/** @param {TestEvent} event */
function tell(event) {
  process.send?.(event)
}
