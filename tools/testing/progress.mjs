// @ts-check
// Shows how far the tests are: counts, what runs, and how much time is left. On a terminal one line changes, elsewhere a new line
// comes now and then.

import { relative } from 'node:path'
import { workspaceRoot } from '../setup/commands.mjs'
import { formatDuration, say, showStatus } from '../setup/console.mjs'

const everyMs = { terminal: 500, elsewhere: 20_000 }
/** Before this many files have ended, an estimate would say little. */
const filesForEstimate = 8
/** Assumed for a file that has never run here. */
const usualMs = 3_000

export class Progress {
  passed = 0
  /** @type {{ file?: string, test?: string, reason: string }[]} */
  failures = []
  finished = false
  /** @type {Map<string, number>} of the files that ended, by path */
  durationsMs = new Map()
  /** @type {Set<string>} */
  #waiting
  /** @type {Set<string>} */
  #running = new Set()
  #expectedMs
  #startedAtMs = performance.now()
  #total
  /** @type {NodeJS.Timeout | undefined} */
  #timer

  /** @param {readonly string[]} files @param {ReadonlyMap<string, number>} expectedMs */
  constructor(files, expectedMs) {
    this.#waiting = new Set(files)
    this.#total = files.length
    this.#expectedMs = expectedMs
  }

  begin() {
    const terminal = process.stdout.isTTY
    const show = () => (terminal ? showStatus(this.describe()) : say(`  ${this.describe()}`))
    this.#timer = setInterval(show, terminal ? everyMs.terminal : everyMs.elsewhere)
  }

  end() {
    clearInterval(this.#timer)
    showStatus('')
  }

  /** @param {import('./event-reporter.mjs').TestEvent} event */
  take(event) {
    if (event.kind === 'start') {
      this.#waiting = new Set(event.files.map(shown))
      this.#total = event.files.length
    } else if (event.kind === 'begin') {
      this.#running.add(shown(event.file))
    } else if (event.kind === 'end') {
      const file = shown(event.file)
      this.#running.delete(file)
      this.#waiting.delete(file)
      this.durationsMs.set(file, event.durationMs)
      this.passed += event.passed
      this.failures.push(...event.failures.map((failure) => ({ file, ...failure })))
    } else {
      this.finished = true
      for (const file of this.#running) this.failures.push({ file, reason: 'Its process died.' })
      this.failures.push(...event.errors.map((reason) => ({ reason })))
    }
  }

  describe() {
    const failed = this.failures.length === 0 ? '' : `, ${this.failures.length} failed`
    const done = `${this.#total - this.#waiting.size} of ${this.#total} files, ${this.passed} passed${failed}`
    const runs = [...this.#running].slice(0, 2).join(', ')
    return `${done}${this.#describeRest()}${runs === '' ? '' : ` · ${runs}`}`
  }

  /** Estimates the rest from what the files took before and how fast they go this time. */
  #describeRest() {
    const sumOf = (/** @type {Iterable<string>} */ files) =>
      [...files].reduce((sum, file) => sum + (this.#expectedMs.get(file) ?? usualMs), 0)
    const doneMs = sumOf(this.durationsMs.keys())
    if (this.durationsMs.size < filesForEstimate) return ''
    const passedMs = performance.now() - this.#startedAtMs
    return ` · about ${formatDuration((passedMs * sumOf(this.#waiting)) / doneMs)} more`
  }
}

/** @param {string} path */
function shown(path) {
  return relative(workspaceRoot, path)
}
