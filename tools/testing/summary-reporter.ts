// Ends every run with what was skipped, the cost of each stage, the kind of each failure, the total time and `N passed, N failed`.
import { relative } from 'node:path'
import type { Reporter, SerializedError, TestModule, TestSpecification } from 'vitest/node'
import { workspaceRoot } from '../setup/commands.mjs'
import { formatDuration } from '../setup/console.mjs'
import { howToInstall } from '../setup/programs.mjs'
import { costTable, type StageCost } from './cost-table.js'
import { failureKindOf, shortfallsOf } from './failure-kind.js'
import { endedChildrenCpuMs, treeCpuMs } from './process-tree.mjs'
import { missingProgramsOf } from './program-tags.js'
import type { RunRecord } from './run-record.js'
import { maySkipTag, unexpectedSkipsOf } from './unexpected-skips.js'

/** A point in the run: the time, and the CPU time that vitest's own process has used until then. */
interface Moment {
  readonly atMs: number
  readonly cpuMs: number
}

export class SummaryReporter implements Reporter {
  #startedAtMs = Number(process.env['BACKPACK_STARTED_AT_MS'] ?? Date.now())
  #setup: StageCost | undefined
  /** By the name of the project. Projects run one after the other. */
  readonly #stages = new Map<string, { readonly start: Moment; end: Moment }>()
  readonly #unfinished = new Set<string>()
  readonly #record: RunRecord | undefined
  readonly #mode: string

  /** With a record, its earlier passes are counted, and unexpected skips are failures. */
  constructor(record: RunRecord | undefined, mode: string) {
    this.#record = record
    this.#mode = mode
  }

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.#unfinished.clear()
    for (const specification of specifications) this.#unfinished.add(pathOf(specification))
  }

  onWatcherRerun(): void {
    this.#startedAtMs = Date.now()
    this.#stages.clear()
  }

  onTestModuleQueued({ project }: TestModule): void {
    if (this.#stages.size === 0) this.#setup = this.#measureSetup()
    if (!this.#stages.has(project.name)) this.#stages.set(project.name, { start: now(), end: now() })
  }

  onTestModuleEnd(module: TestModule): void {
    this.#unfinished.delete(pathOf(module))
    const stage = this.#stages.get(module.project.name)
    if (stage !== undefined) stage.end = now()
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    const count = (state: 'passed' | 'failed') =>
      modules.flatMap((module) => [...module.children.allTests(state)]).length
    // Errors of hooks, and those that keep a file from loading, belong to no test.
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()])
    const errors = [...unhandledErrors, ...suites.flatMap((suite) => suite.errors())]
    const skips = this.#record === undefined ? [] : modules.flatMap(unexpectedSkipsOf)
    if (skips.length > 0) process.exitCode = 1
    const resumed = this.#record?.resumed ?? []
    const resumedCount = resumed.reduce((sum, { testCount }) => sum + testCount, 0)
    const shortfalls = [
      ...resumed,
      ...modules.map((module) => ({ path: pathOf(module), shortfalls: shortfallsOf(module) })),
    ].flatMap(({ path, shortfalls }) => shortfalls.map((shortfall) => `${path} > ${shortfall}`))
    const stages = this.#measureStages(modules)
    this.#record?.addCosts(stages.flatMap((stage) => costTable(stage, Number.POSITIVE_INFINITY)))
    const lines = [
      ...skips.map(
        (test) => `Skipped without the tag ${maySkipTag}: ${pathOf(test.module)} > ${test.fullName}`,
      ),
      ...describeSkipped(modules),
      // The error for a worker that has died names no file, and the later files of its stage may not run.
      ...(unhandledErrors.length > 0 ? [...this.#unfinished] : []).map((path) => `Did not finish: ${path}`),
      ...stages.flatMap((stage) => costTable(stage)),
      ...(resumedCount > 0 ? [`Tests that passed earlier and did not run again: ${resumedCount}`] : []),
      ...shortfalls.map((shortfall) => `Too little exercised, which does not fail this run: ${shortfall}`),
      ...modules.flatMap((module) => this.#describeFailures(module)),
      ...unhandledErrors.map((error) => `${failureKindOf([error])}: an unhandled error`),
      `Total time: ${formatDuration(Date.now() - this.#startedAtMs)}`,
      `${count('passed') + resumedCount} passed, ${count('failed') + errors.length + skips.length} failed`,
    ]
    console.log(lines.join('\n'))
  }

  #describeFailures(module: TestModule): string[] {
    const path = pathOf(module)
    const suites = [module, ...module.children.allSuites()].filter((suite) => suite.errors().length > 0)
    const lines = [
      ...suites.map((suite) => `${failureKindOf(suite.errors())}: ${path}`),
      ...[...module.children.allTests('failed')].map(
        (test) => `${failureKindOf(test.result().errors ?? [])}: ${path} > ${test.fullName}`,
      ),
    ]
    const { name, config } = module.project
    const seed = config.env['BACKPACK_TEST_SEED']
    if (lines.length === 0 || seed === undefined) return lines
    const command = this.#mode === 'test' ? 'npx vitest run' : `npm run test:${this.#mode} --`
    // The gate gives each stage its own seed, unless one is chosen.
    const variable = name === `seed-${seed}` ? '' : `BACKPACK_TEST_SEED=${seed} `
    return [...lines, `  To repeat it: ${variable}${command} --project ${name} ${path}`]
  }

  /** The installation, the build and the checks are the ended children of tools/bootstrap.mjs, if that has started vitest. */
  #measureSetup(): StageCost {
    const bootstrapMs = 'BACKPACK_STARTED_AT_MS' in process.env ? endedChildrenCpuMs(process.ppid) : 0
    const wallMs = Date.now() - this.#startedAtMs
    return { name: 'setup', wallMs, otherCpuMs: bootstrapMs + treeCpuMs(), files: [] }
  }

  #measureStages(modules: readonly TestModule[]): StageCost[] {
    const stages = [...this.#stages].map(([name, { start, end }]) => {
      const files = modules.flatMap((module) => {
        const { cost } = module.meta()
        return module.project.name === name && cost !== undefined ? [{ ...cost, path: pathOf(module) }] : []
      })
      return { name, wallMs: end.atMs - start.atMs, otherCpuMs: end.cpuMs - start.cpuMs, files }
    })
    return this.#setup === undefined ? stages : [this.#setup, ...stages]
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

function now(): Moment {
  const { user, system } = process.cpuUsage()
  return { atMs: performance.now(), cpuMs: (user + system) / 1000 }
}

function pathOf({ moduleId }: TestModule | TestSpecification): string {
  return relative(workspaceRoot, moduleId)
}
