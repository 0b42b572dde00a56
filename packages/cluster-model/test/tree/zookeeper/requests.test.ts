import { expect, onTestFinished, test, vi } from 'vitest'
import { ZooKeeperRequests } from '../../../src/tree/zookeeper/requests.js'

test('a create whose deadline has passed while it waited for the connection fails, and does not block the thread', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => now.mockRestore())
  let attempts = 0
  const client = async () => {
    if (++attempts > 100) throw new Error('It keeps trying')
    now.mockReturnValue(3_600_000)
    return {}
  }
  const requests = new ZooKeeperRequests({ client } as never)
  const creation = requests.create('/a', Buffer.alloc(0), { ephemeral: false, admits: [] })
  await expect(creation).rejects.toMatchObject({ code: 'TREE_AWAY' })
})
