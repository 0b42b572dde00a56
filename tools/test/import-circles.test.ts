// Which imports the tidy command reports as a cycle.
import { describe, expect, test } from 'vitest'
import { findCircles } from '../tidy/import-circles.mjs'

const source = 'packages/store/src'

/** Takes the files of a package and what each one imports. */
function circlesOf(imports: Readonly<Record<string, readonly string[]>>): string[] {
  const files = Object.entries(imports).map(([path, specifiers]) => ({
    path: `${source}/${path}`,
    text: specifiers.map((specifier) => `import { x } from '${specifier}'\n`).join(''),
  }))
  return findCircles(files).map(({ path, line, message }) => `${path}:${line} ${message}`)
}

describe('imports', () => {
  test('in one direction are fine, also back to files beside a folder', () => {
    const imports = {
      'store.ts': ['./volume/volume.js', './errors.js'],
      'volume/volume.ts': ['./needle.js', '../errors.js'],
    }
    expect(circlesOf(imports)).toEqual([])
  })

  test('between two files that need each other are a cycle, reported at its last import', () => {
    const imports = { 'a.ts': ['./b.js'], 'b.ts': ['./c.js', './a.js'] }
    expect(circlesOf(imports)).toEqual([
      `${source}/b.ts:2 imports run in a circle: a.ts → b.ts → a.ts in ${source}`,
    ])
  })

  test('between folders that need each other are a cycle, even if no two of their files are', () => {
    const imports = { 'a/one.ts': ['../b/one.js'], 'b/two.ts': ['../a/two.js'] }
    expect(circlesOf(imports)).toEqual([
      `${source}/b/two.ts:1 imports run in a circle: a → b → a in ${source}`,
    ])
  })
})
