import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

it('`backpack import` reports that it needs a store, and the coordinator’s response', async () => {
  const { url } = await smallCluster({ nodesPerShard: [1] })
  const folder = temporaryDirectory()
  for (const name of ['cat.jpg', 'dog.jpg', 'empty.txt']) writeFileSync(join(folder, name), '')
  const { code, stderr } = await runHosted('backpack', ['import', folder, '--url', url])
  expect(stderr.match(/This is a coordinator, and an import needs a store/g)).toHaveLength(1)
  expect(stderr).toContain('The address of a photo is /<shard>:<name> (ADDRESS_INVALID) [HTTP 400]')
  expect(code).toBe(1)
})
