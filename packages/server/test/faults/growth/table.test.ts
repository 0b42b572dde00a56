import { expect, test } from 'vitest'
import { findOperations } from './operations.js'
import { table } from './table.js'

test('the table classifies every command, console route and periodic job, and nothing else', () => {
  expect(Object.keys(table).sort()).toEqual(findOperations().sort())
})
