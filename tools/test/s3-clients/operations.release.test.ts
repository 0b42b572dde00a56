// The table "Operations" of docs/reference/s3.md, compared with the AWS SDK and with the server.
// @module-tag openssl
// @module-tag s3-clients
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { Reader } from './reader.js'

function documentedStates(): string[] {
  const page = readFileSync(join(workspaceRoot, 'docs/reference/s3.md'), 'utf8')
  const [, table = ''] = /^## Operations\n[^]*?^\| --- .*\n((?:\|.*\n)+)/m.exec(page) ?? []
  const statesOf = (cell = '', state: string) =>
    (cell.match(/\b(?:[A-Z][a-z]+){2,}\w*/g) ?? []).map((name) => `${name}: ${state}`)
  return table.split('\n').flatMap((row) => {
    const [, , supported, missing] = row.split('|')
    return [...statesOf(supported, 'supported'), ...statesOf(missing, '501')]
  })
}

test('the table has every operation once, in the column that its response calls for', async () => {
  const reader = await Reader.start()
  const printed = await reader.type(`'${process.execPath}' trials/operations.mjs`)
  // A supported operation fails on the missing bucket or on its arguments.
  const states = [...printed.matchAll(/^status of (\w+): (.*)$/gm)].map(
    ([, name, status = '']) => `${name}: ${/^(?:200|40[04])$/.test(status) ? 'supported' : status}`,
  )
  expect(documentedStates().sort()).toEqual(states.sort())
})
