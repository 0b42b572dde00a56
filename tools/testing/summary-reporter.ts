// Ends every run with what was skipped, the quick files that are too slow, the total time and `N passed, N failed`.
import { relative } from 'node:path'
import type { Reporter, TestModule } from 'vitest/node'
import { workspaceRoot } from '../setup/commands.mjs'
import { formatDuration } from '../setup/console.mjs'
import { howToInstall } from '../setup/programs.mjs'
import { missingProgramsOf } from './program-tags.js'

const quickFileMsMax = 10_000

export class SummaryReporter implements Reporter {
  #startedAtMs = Number(process.env['BACKPACK_STARTED_AT_MS'] ?? Date.now())

  onWatcherRerun(): void {
    this.#startedAtMs = Date.now()
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const count = (state: 'passed' | 'failed') =>
      modules.flatMap((module) => [...module.children.allTests(state)]).length
    // Errors of hooks, and those that keep a file from loading, belong to no test.
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()])
    const errors = [...unhandledErrors, ...suites.flatMap((suite) => suite.errors())]
    const lines = [
      ...describeSkipped(modules),
      ...describeSlow(modules),
      `Total time: ${formatDuration(Date.now() - this.#startedAtMs)}`,
      `${count('passed')} passed, ${count('failed') + errors.length} failed`,
    ]
    console.log(lines.join('\n'))
  }
}

function describeSkipped(modules: readonly TestModule[]): string[] {
  const skipped = modules.filter(({ moduleId }) => missingProgramsOf(moduleId).length > 0)
  if (skipped.length === 0) return []
  const missing = new Set(skipped.flatMap(({ moduleId }) => missingProgramsOf(moduleId)))
  return [
    'Skipped, because a program is missing and could not be installed:',
    ...skipped.map((module) => `  ${pathOf(module)} (${missingProgramsOf(module.moduleId).join(', ')})`),
    howToInstall([...missing]),
  ]
}

function describeSlow(modules: readonly TestModule[]): string[] {
  const slow = modules
    .filter((module) => module.project.name === 'quick' && durationMsOf(module) > quickFileMsMax)
    .sort((one, other) => durationMsOf(other) - durationMsOf(one))
  if (slow.length === 0) return []
  return [
    `Quick files that took over ${quickFileMsMax / 1000} s (if they do on a quiet machine, name them .slow.test.ts):`,
    ...slow.map((module) => `  ${formatDuration(durationMsOf(module))}  ${pathOf(module)}`),
  ]
}

/** Without its imports, which the first file of a worker loads for all that follow. */
function durationMsOf(module: TestModule): number {
  return module.diagnostic().duration
}

function pathOf({ moduleId }: TestModule): string {
  return relative(workspaceRoot, moduleId)
}
