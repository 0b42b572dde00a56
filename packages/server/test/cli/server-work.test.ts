import { expect, test } from 'vitest'
import { serverWork } from '../../src/cli/server-work.js'
import { bindSharedCommands } from '../../src/cli/shared-commands/index.js'

test('every shared command has code', () => {
  const declared: string[] = []
  bindSharedCommands((command, name) => {
    declared.push(name)
    return { ...command, load: () => Promise.reject(new Error('not loaded')) }
  })
  expect(declared).toContain('key create')
  expect(Object.keys(serverWork)).toEqual(expect.arrayContaining(declared))
})
