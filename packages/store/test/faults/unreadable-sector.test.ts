import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../helpers/open-store.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'

test('an unreadable blob can be overwritten, repaired and deleted', async () => {
  const path = temporaryDirectory()
  const files = new FaultyDisk()
  const store = await openStore({ path, files })
  const { version } = await store.put('healed', Buffer.from('first'))
  await store.put('replaced', Buffer.from('first'))
  await store.put('deleted', Buffer.from('first'))
  files.fails = (operation, file) => operation === 'read' && file.endsWith('.volume')
  await expect(store.get('healed')).rejects.toMatchObject({ code: 'READ_FAILED' })
  expect((await store.put('healed', Buffer.from('first'), { version })).created).toBe(true)
  await store.put('replaced', Buffer.from('second'))
  expect((await store.delete('deleted')).outcome).toBe('deleted')
  files.fails = () => false
  expect((await store.get('healed'))?.data.toString()).toBe('first')
  expect((await store.get('replaced'))?.data.toString()).toBe('second')
  expect(await store.get('deleted')).toBeUndefined()
})
