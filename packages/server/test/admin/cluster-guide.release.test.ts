// Runs the commands of the guides that configure the example cluster. They write only to ZooKeeper, so its machines need not exist.
// @module-tag zookeeper
import { builtCommand } from '@backpack/test-cluster/built-command'
import { findCommands, runAsTyped } from '@backpack/test-cluster/page-commands'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openTree, readCluster } from '@backpack/cluster-model'
import { expect, test } from 'vitest'

const servers = sharedServers({ redis: 0 })

test('the guides create three writable shards on two machines, and move a server to HTTPS', async () => {
  const zookeeper = servers.zooKeeper.connectString
  const surroundings = {
    root: temporaryDirectory(),
    here: new Map([
      ['one:2181,two:2181,three:2181', zookeeper],
      ['backpack-cluster ', `'${process.execPath}' '${builtCommand('backpack-cluster')}' `],
    ]),
  }
  const commands = [
    ...findCommands('appendix/daemons.md', 'backpack-cluster init'),
    ...findCommands('appendix/daemons.md', 'https://two:10443'),
  ]
  await runAsTyped(commands.join('\n'), surroundings)

  await using tree = await openTree({ zookeeper, root: '/backpack' })
  const { shards, queue } = await readCluster(tree)
  expect(queue?.servers).toHaveLength(2)
  expect([...shards.values()]).toMatchObject([
    { id: '1', readOnly: false, nodes: [{ url: 'http://one:10001' }, { url: 'https://two:10443' }] },
    { id: '2', readOnly: false, nodes: [{ url: 'http://one:10002' }, { url: 'http://two:10005' }] },
    { id: '3', readOnly: false, nodes: [{ url: 'http://one:10003' }, { url: 'http://two:10006' }] },
  ])
})
