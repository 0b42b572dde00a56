// The model and the queue of a cluster on one machine hold tokens and names.
import { otherModes, setModes } from '@backpack/test-cluster/modes-below'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { FileTree, LocalQueue } from '../src/index.js'

const closed = { directories: 0o700, files: 0o600 }

test('the model and the queue are readable only by their owner, even if they were world-readable', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const open = async () => {
    const tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    const queue = await LocalQueue.open({ directory: join(directory, 'queue') })
    onTestFinished(async () => {
      await queue.close()
      await tree.close()
    })
    return { tree, queue }
  }
  const { tree, queue } = await open()
  // Creates an owner file next to the tree.
  await tree.create('/here', Buffer.from('x'), { ephemeral: true })
  await queue.push([{ op: 'copy', shard: '1', path: '/a', version: undefined, from: ['1'], to: '2' }])
  expect(otherModes(directory, closed)).toEqual([])
  await queue.close()
  await tree.close()
  setModes(directory, { directories: 0o755, files: 0o644 })
  await open()
  // The directory of the model may hold other things, so it keeps its mode.
  expect(otherModes(directory, closed)).toEqual([`755 ${directory}`])
})
