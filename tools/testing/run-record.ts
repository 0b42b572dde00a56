// What .ci/run and long-run.mjs keep for --resume: the test files that have passed, and the messages of failures.
// Both are written as the tests end, because a run can be killed at any time.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { appendFileSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { Reporter, SerializedError, TestCase, TestModule, Vitest } from 'vitest/node'
import { failureKindOf, shortfallsOf } from './failure-kind.js'
import { unexpectedSkipsOf } from './unexpected-skips.js'

interface PassedFile {
  readonly path: string
  readonly hash: string
  readonly stage: string
  readonly testCount: number
  readonly shortfalls: readonly string[]
}

/** These tests read or run other test files, so their hashes also cover the files that match. */
const readersOfTests: Readonly<Record<string, RegExp>> = {
  'test-cluster/test/operations/procedure-coverage.test.ts': /./,
  'tools/test/markdown-links.test.ts': /./,
  'packages/store/test/faults/mutants-found.release.test.ts': /^packages\/store\/.*(?<!\.release)\.test\.ts$/,
  'packages/replicator/test/faults/mutants-found.release.test.ts': /^packages\/.*(?<!\.release)\.test\.ts$/,
}

export class RunRecord implements Reporter {
  /** The files of all stages that have passed in an earlier run of the same code. */
  readonly passedEarlier: readonly PassedFile[]
  readonly #passedNow: PassedFile[] = []
  readonly #root: string
  readonly #folder: string
  /** Taken before the first test, so a file that is edited during the run does not count as passed. */
  readonly #hashes: ReadonlyMap<string, string>
  #vitest: Vitest | undefined
  #seenErrorCount = 0
  readonly #filesWithErrors = new Set<string>()

  /** `root` is the git checkout, and `folder` holds the record. */
  constructor({ root, folder }: { root: string; folder: string }) {
    this.#root = root
    this.#folder = folder
    this.#hashes = hashTestFiles(root)
    const file = join(folder, 'passed.json')
    const recorded = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as PassedFile[]) : []
    this.passedEarlier = recorded.filter(({ path, hash }) => this.#hashes.get(path) === hash)
  }

  /** The part of `passedEarlier` that belongs to the stages of this command. */
  get resumed(): PassedFile[] {
    return this.passedEarlier.filter(({ stage }) => this.#vitest?.projects.some(({ name }) => name === stage))
  }

  onInit(vitest: Vitest): void {
    this.#vitest = vitest
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors } = test.result()
    const path = relative(this.#root, test.module.moduleId)
    if (state === 'failed') this.#logFailure(`${path} > ${test.fullName}`, errors)
  }

  onTestModuleEnd(module: TestModule): void {
    const path = relative(this.#root, module.moduleId)
    for (const suite of [module, ...module.children.allSuites()]) this.#logFailure(path, suite.errors())
    const skips = unexpectedSkipsOf(module)
    for (const { fullName } of skips) this.#log(`${path} > ${fullName}`, 'Unexpected skip')
    const hash = this.#hashes.get(path)
    if (hash !== undefined && module.state() === 'passed' && skips.length === 0) {
      const testCount = [...module.children.allTests('passed')].length
      const shortfalls = shortfallsOf(module)
      this.#passedNow.push({ path, hash, stage: module.project.name, testCount, shortfalls })
    }
    this.#save()
  }

  onTestRunEnd(): void {
    this.#save()
  }

  /** Appends the lines to `costs.txt` in the record. */
  addCosts(lines: readonly string[]): void {
    appendFileSync(join(this.#folder, 'costs.txt'), `${lines.join('\n')}\n`)
  }

  #save(): void {
    this.#noteUnhandledErrors()
    const passed = this.#passedNow.filter(({ path }) => !this.#filesWithErrors.has(path))
    const file = join(this.#folder, 'passed.json')
    writeFileSync(`${file}.new`, JSON.stringify([...this.passedEarlier, ...passed]))
    renameSync(`${file}.new`, file)
  }

  /** An unhandled error fails the run, although vitest reports its file as passed. That file must run again. */
  #noteUnhandledErrors(): void {
    const errors = (this.#vitest?.state.getUnhandledErrors() ?? []) as SerializedError[]
    for (const error of errors.slice(this.#seenErrorCount)) {
      const file = error['VITEST_TEST_PATH']
      // The error for a worker that has died names no file. Its file has not ended, and is therefore not recorded.
      const path = typeof file === 'string' ? relative(this.#root, file) : 'an unknown file'
      this.#filesWithErrors.add(path)
      this.#logFailure(`Unhandled error in ${path}`, [error])
    }
    this.#seenErrorCount = errors.length
  }

  #logFailure(title: string, errors: readonly SerializedError[]): void {
    for (const error of errors) this.#log(`${failureKindOf([error])}: ${title}`, describeError(error))
  }

  #log(title: string, text: string): void {
    appendFileSync(join(this.#folder, 'failures.log'), `${new Date().toISOString()} ${title}\n${text}\n\n`)
  }
}

function describeError({ message, stack, diff, cause }: SerializedError): string {
  const parts = [stack?.includes(message) ? undefined : message, stack, diff]
  if (cause) parts.push(`Caused by: ${describeError(cause)}`)
  return parts.filter((part) => typeof part === 'string').join('\n')
}

/** By path. Each hash covers one test file, all files that are not tests, the version of Node and the variables of the tests. */
function hashTestFiles(root: string): Map<string, string> {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const paths = execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 })
    .split('\0')
    .filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile())
    .sort()
  const isTest = (path: string) => path.endsWith('.test.ts')
  const hashFile = (path: string) => `${path} ${sha256(readFileSync(join(root, path)))}`
  const variables = Object.entries(process.env)
    .filter(([name]) => name.startsWith('BACKPACK_') && name !== 'BACKPACK_STARTED_AT_MS')
    .map((entry) => entry.join('='))
    .sort()
  const others = paths.filter((path) => !isTest(path)).map(hashFile)
  const shared = sha256([process.version, ...variables, ...others].join('\n'))
  const tests = paths.filter(isTest)
  const readBy = (path: string) =>
    tests.filter((other) => other === path || readersOfTests[path]?.test(other))
  return new Map(tests.map((path) => [path, sha256([shared, ...readBy(path).map(hashFile)].join('\n'))]))
}

function sha256(data: string | Buffer): string {
  return createHash('sha256').update(data).digest('hex')
}
