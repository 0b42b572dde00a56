import { bindSharedCommands } from '@backpack/command-line'
import { expect, test } from 'vitest'
import { sharedWork } from '../../src/cli/server-work.js'

/** Only `backpack` declares these. */
const serverOnly = ['erased', 'grow', 'disk add', 'disk list', 'disk remove', 'disk replace']

test('every shared command has code, and all code has a command', () => {
  const declared = ['compact', 'doctor', 'undelete']
  bindSharedCommands((command, name) => {
    declared.push(name)
    return { ...command, load: () => Promise.reject(new Error('not loaded')) }
  })
  expect(Object.keys(sharedWork).sort()).toEqual([...declared, ...serverOnly].sort())
})
