import { expect, test } from 'vitest'
import { expectedFailures } from './expected-failures.js'
import { findOperations } from './operations.js'
import { allTasks, table } from './table.js'

test('the table classifies every command, console route and periodic job, and nothing else', () => {
  expect(Object.keys(table).sort()).toEqual(findOperations().sort())
})

test('every expected failure names a task', () => {
  expect(allTasks().map(({ title }) => title)).toEqual(expect.arrayContaining([...expectedFailures]))
})
