import {
  addServer,
  addShard,
  importBuckets,
  initCluster,
  openTree,
  readCluster,
} from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runEdits } from '../../src/admin/run-edit.js'

test('an edit that opens more than it names happens only after a yes, which a script gives with --yes', async () => {
  const file = join(temporaryDirectory(), 'cluster.json')
  const tree = await openTree({ file })
  onTestFinished(() => tree.close())
  await initCluster(tree, { queueKey: 'queue', queueServers: [] })
  await addServer(tree, { id: '1', url: 'http://127.0.0.1:1', ifExists: 'refuse' })
  await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 9, ifExists: 'refuse' })
  const withUsers = (acl: object[]) => ({ file: { buckets: { 1: { groups: [1], acl } } } })
  await importBuckets(tree, withUsers([{ user: 'mary', token: 'a token', flags: 2 }]))

  for (const json of [false, true])
    await expect(
      runEdits({ file, dryRun: false, json }, new AbortController().signal, [
        (opened, options) => importBuckets(opened, withUsers([]), options),
      ]),
    ).rejects.toMatchObject({
      message: expect.stringMatching(/anybody may read.*Nothing was changed/s) as string,
      advice: 'To go ahead, add --yes.',
    })

  async function isOpenAfter(answer: string): Promise<boolean> {
    const terminal = () => Object.assign(new PassThrough(), { isTTY: true })
    const [input, output] = [terminal(), terminal()]
    input.write(`${answer}\n`)
    const spies = [
      vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never),
      vi.spyOn(process, 'stderr', 'get').mockReturnValue(output as never),
      vi.spyOn(process, 'stdout', 'get').mockReturnValue(output as never),
    ]
    const error = await runEdits({ file, dryRun: false, json: false }, new AbortController().signal, [
      (opened, options) => importBuckets(opened, withUsers([]), options),
    ]).catch(String)
    for (const spy of spies) spy.mockRestore()
    expect(String(output.read()), String(error)).toContain(
      'in shard 1, anybody may read, list and write everything.\nContinue?',
    )
    return (await readCluster(tree)).shards.get('1')?.access === 'open'
  }
  expect([await isOpenAfter('n'), await isOpenAfter('y')]).toEqual([false, true])
})
