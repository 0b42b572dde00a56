import { Store } from '@backpack/store'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { daysAgo, Machine, withFault } from './machine.js'

test('a kill at any step of a run that prunes leaves every listed generation restorable', async () => {
  const machine = new Machine()
  const { target } = machine
  await machine.put({ cat: 'a cat' })
  for (const day of [3, 2, 1]) {
    await machine.put({ day: `day ${day}` })
    await machine.compact()
    if (day > 1) await machine.backUp(daysAgo(day, '--keep', '2'))
  }
  const previous = temporaryDirectory()
  cpSync(target, previous, { recursive: true })
  const seen = new Set<string>()
  const restoreEvery = faultCount('steps between restores of an unchanged list', { short: 4, full: 1 })
  let listedBefore = 0
  for (let step = 1, code: number | null = null; code === null; step++) {
    rmSync(target, { recursive: true })
    cpSync(previous, target, { recursive: true })
    ;({ code } = await machine.run([], withFault({ KILL_AT_STEP: step })))
    const listed = await machine.list()
    if (code === null && listed.length === listedBefore && step % restoreEvery !== 0) continue
    listedBefore = listed.length
    const days = []
    for (const { createdAt } of listed) {
      await using store = await Store.open({
        path: join(await machine.restore({ args: ['--at', createdAt] }), 'store-1'),
        readOnly: true,
      })
      for await (const { info, data } of store.scan({ withData: true }))
        if (info.name.endsWith('/day')) days.push(String(data).at(-1))
    }
    seen.add(days.join(''))
  }
  expect([...seen]).toEqual(['23', '123', '12'])
})
