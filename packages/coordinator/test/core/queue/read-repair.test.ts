import type { ServerNode, Task } from '@backpack/cluster-model'
import { silentLog } from '@backpack/system'
import { expect, onTestFinished, test } from 'vitest'
import { ReadRepair } from '../../../src/core/queue/read-repair.js'

test('no copy is queued for a node that is being filled', async () => {
  const queued: Task[] = []
  const repair = new ReadRepair({
    queue: { push: async (tasks) => queued.push(...tasks) > 0 },
    incompleteNodes: { has: async (id) => id === '2' },
    log: silentLog,
    waitMs: 1,
  })
  onTestFinished(() => repair.close())
  const node = (id: string) => ({ id }) as ServerNode
  repair.note({ shardId: '1', name: 'a', lacking: [node('2'), node('3')], from: node('1') })
  await expect.poll(() => queued.map(({ to }) => to)).toEqual(['3'])
})
