// Which values of environment variables count as having a comment.
import { runHosted } from '@backpack/test-cluster/command-host'
import { expect, test } from 'vitest'

test.each(['backpack-cluster', 'backpack-upload'])(
  '%s names every variable with a comment',
  async (command) => {
    const env = { BACKPACK_FILE: 'cluster.json\t#live', BACKPACK_REDIS_USER: 'photos # live' }
    const { code, stderr } = await runHosted(command, ['--help'], { env })
    expect(code).toBe(2)
    expect(stderr.match(/^\w+(?=: contains a comment)/gm)).toEqual(Object.keys(env))
    expect(stderr).not.toContain('live')
  },
)

test('a # in a secret, a path or a variable of another program is not a comment', async () => {
  const env = {
    BACKPACK_CLUSTER_SECRET: 'correct horse # battery',
    BACKPACK_REDIS_PASSWORD: '# a # b',
    BACKPACK_ROOT: '/backpack#2',
    BACKPACK_FILE: '/srv/C# photos/cluster.json',
    BACKPACK_REDIS_CA_FILE: '#ca.pem',
    BACKPACK_COORDINATOR_OPTIONS: "--config '/srv/C# photos/gateway.yaml'",
    OTHER: 'a # b',
  }
  expect(await runHosted('backpack-cluster', ['--help'], { env })).toMatchObject({ code: 0, stderr: '' })
})
