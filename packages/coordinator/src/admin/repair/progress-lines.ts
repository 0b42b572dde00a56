// Shows lines on standard error that change. On a terminal they are overwritten, elsewhere they are printed every few seconds.

const lineEveryMs = 5_000
const upAndClear = '\u001b[1A\u001b[2K'

export class ProgressLines {
  #drawn = 0
  #last = ''
  #printedAtMs = performance.now()

  show(lines: readonly string[]): void {
    const text = lines.map((line) => `${line}\n`).join('')
    if (text === this.#last) return
    if (process.stderr.isTTY) {
      // A terminal may not know its size.
      const { rows, columns } = process.stderr
      const visible = lines.slice(0, (rows || 24) - 2).map((line) => line.slice(0, (columns || 80) - 1))
      process.stderr.write(`${upAndClear.repeat(this.#drawn)}${visible.map((line) => `${line}\n`).join('')}`)
      this.#drawn = visible.length
    } else {
      if (performance.now() - this.#printedAtMs < lineEveryMs) return
      process.stderr.write(text)
      this.#printedAtMs = performance.now()
    }
    this.#last = text
  }

  /** Leaves nothing on a terminal. */
  clear(): void {
    if (process.stderr.isTTY) process.stderr.write(upAndClear.repeat(this.#drawn))
    this.#drawn = 0
  }
}
