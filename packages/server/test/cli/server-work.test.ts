import { expect, test } from 'vitest'
import { serverWork } from '../../src/cli/server-work.js'
import { backpackCluster } from '../../src/cli/backpack-cluster.js'

test('every command of backpack-cluster, and so every shared one, has code', () => {
  const commands = backpackCluster.commands.flatMap((each) => ('commands' in each ? each.commands : [each]))
  expect(commands.map(({ load }) => load)).toContain(serverWork['key create'])
  expect(commands.filter(({ load }) => typeof load !== 'function')).toEqual([])
})
