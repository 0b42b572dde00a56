import { execFile } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const run = promisify(execFile)
const linesMax = 40

/**
 * Tests the examples of a package. Each one must run, print the entry of `outputs` for its name, and stay short. They import the
 * built packages, as users do. The files in `shared` are not examples themselves.
 */
export function testExamples(
  packageFolder: string,
  outputs: Readonly<Record<string, RegExp>>,
  shared: readonly string[] = [],
): void {
  const folder = join(packageFolder, 'examples')
  const files = [...Object.keys(outputs), ...shared].sort()

  test('every example is listed here', () => {
    expect(readdirSync(folder).sort()).toEqual(files)
  })

  test.each(Object.entries(outputs))('%s prints what it should', async (file, output) => {
    const { stdout, stderr } = await run(process.execPath, [join(folder, file)])
    expect(stderr).toBe('')
    expect(stdout).toMatch(output)
  })

  test.each(files)('%s has fewer than 40 lines', (file) => {
    expect(readFileSync(join(folder, file), 'utf8').trimEnd().split('\n').length).toBeLessThan(linesMax)
  })
}
