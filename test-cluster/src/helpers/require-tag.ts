import { readFileSync } from 'node:fs'
import { expect } from 'vitest'

/** A program that an earlier file has started is not looked up on PATH again, which is where a missing tag is otherwise noticed. */
export function requireTag(name: string): void {
  const line = `// @module-tag ${name}\n`
  const { testPath = '' } = expect.getState()
  if (!readFileSync(testPath, 'utf8').includes(line)) throw new Error(`The test file needs the line: ${line}`)
}
