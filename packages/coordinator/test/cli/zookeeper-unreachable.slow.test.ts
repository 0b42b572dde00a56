import { runCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { expect, test } from 'vitest'

// Each of them waits ten seconds for a connection, so they all run at once.
test('commands and the daemon report that ZooKeeper is unreachable, and exit 1', async () => {
  const servers = `127.0.0.1:${await freePort()}`
  const [daemon, ...commands] = await Promise.all([
    runCommand('backpack-coordinator', [servers, '/backpack', '127.0.0.1', '0']),
    runCommand('backpack-coordinator-add-server', [servers, '/backpack', '1', 'http://one:1']),
    runCommand('backpack-coordinator-dump-shards', [servers, '/backpack']),
    runCommand('backpack-cluster', ['stats', '--zookeeper', servers]),
  ])
  expect(daemon.stderr).toContain('Is ZooKeeper running')
  for (const { stderr } of commands) {
    expect(stderr).toContain(servers)
    expect(stderr).toMatch(/TREE_AWAY/)
  }
  for (const { code, stdout } of [daemon, ...commands])
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
})
