// When a start compares the disks.
import { Store } from '@backpack/store/internal'
import { silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from './started.js'

test('a start compares the disks, unless they were stopped cleanly and are equal', async () => {
  const directory = temporaryDirectory()
  const disks = [temporaryDirectory(), temporaryDirectory()] as const
  const noteOfShard = () => {
    const { nodes } = JSON.parse(readFileSync(join(directory, 'cluster.json'), 'utf8')) as {
      nodes: Record<string, { text: string }>
    }
    return JSON.parse(nodes['/shard-coordinators/1']?.text ?? '{}') as object
  }
  /** Returns how many photos each comparison has copied. */
  const run = async () => {
    const copied: unknown[] = []
    const info = (details: { copied?: number }, message: string) => {
      if (message === 'shard compared') copied.push(details.copied)
    }
    const server = await started({ directory, disks, log: { ...silentLog, info } })
    await untilSettled(directory)
    await expect.poll(noteOfShard).toMatchObject({ ended: 0, roundAtMs: expect.any(Number) as unknown })
    expect(await server.status('PUT', '/photos/a', 'meow')).toBe(200)
    await server.close()
    return copied
  }
  await run()
  expect(await run()).toEqual([])

  // A killed store leaves no such file.
  rmSync(join(disks[0], 'incoming/clean-stop.json'))
  expect(await run()).toEqual([0])

  const store = await Store.open({ path: disks[1], scrubDays: 30, reserveBytes: 0 })
  await store.put('on-one-disk', Buffer.from('photo'))
  await store.close()
  expect(await run()).toEqual([1])
  expect(await run()).toEqual([])
})
