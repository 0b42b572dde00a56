// A test file names each program that it needs in a comment such as `// @module-tag redis`.
import { readFileSync } from 'node:fs'
import type { Plugin } from 'vitest/config'
import { findMissing } from '../setup/programs.mjs'

/** What `npm test` may need. Files with other programs belong to a later stage. */
const quickPrograms = ['flock', 'linux', 'redis', 'zookeeper']
const isMissing = new Map<string, boolean>()

export function programsOf(file: string): string[] {
  return [...readFileSync(file, 'utf8').matchAll(/^\/\/ @module-tag (\S+)$/gm)].map(([, name = '']) => name)
}

/** Each program is checked once, so call this after the installation. */
export function missingProgramsOf(file: string): string[] {
  return programsOf(file).filter((name) => {
    if (!isMissing.has(name)) isMissing.set(name, findMissing([name]).length > 0)
    return isMissing.get(name)
  })
}

/** Skips a whole file if one of its programs is missing. Its code is replaced, because it may start a server when it is loaded. */
export const programTags: Plugin = {
  name: 'program-tags',
  enforce: 'pre',
  configureVitest({ defineCacheKeyGenerator: defineCacheKey }) {
    // The result for a test file depends on what is installed, so it is never cached.
    defineCacheKey(({ id }) => (id.endsWith('.test.ts') ? false : undefined))
  },
  transform(_code, file) {
    if (!file.endsWith('.test.ts')) return undefined
    const others = programsOf(file).filter((name) => !quickPrograms.includes(name))
    if (others.length > 0 && !/\.(?:slow|timed|release)\.test\.ts$/.test(file)) {
      throw new Error(`${file} needs ${others.join(', ')}, so its name must end with .slow.test.ts`)
    }
    const missing = missingProgramsOf(file).join(', ')
    if (missing === '') return undefined
    return { code: `import { test } from 'vitest'; test.skip('needs ${missing}', () => {})`, map: null }
  },
}
