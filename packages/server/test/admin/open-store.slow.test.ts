// A store without a cluster secret that listens beyond loopback.
import { initCluster, openTree } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

/** It leads to 127.0.0.1, but Backpack takes it for the name of a machine. */
const host = '127.1'
const containing = (text: string) => expect.stringContaining(text) as string

async function serve(...args: string[]) {
  const store = startCommand('backpack', args)
  const [, port] = await store.printed(/Serving .* at http:\/\/.*:(\d+)\//)
  return `http://127.0.0.1:${port}`
}

test('serve needs a secret or --allow-unsigned, and the command of 2013 needs neither', async () => {
  const options = ['serve', temporaryDirectory(), '--host', host, '--port', '0']
  expect(await runHosted('backpack', options)).toMatchObject({
    code: 2,
    stderr: containing('--allow-unsigned'),
  })
  for (const args of [
    [...options, '--allow-unsigned'],
    [temporaryDirectory(), host, '0'],
  ])
    expect((await fetch(`${await serve(...args)}/a`, { method: 'PUT', body: 'a' })).status).toBe(201)
})

test('no bucket becomes private on it, and one that is private fails the check', async () => {
  const file = join(temporaryDirectory(), 'cluster.json')
  await using tree = await openTree({ file })
  await initCluster(tree, { queueKey: 'queue', queueServers: [] })
  const run = (line: string) => backpackCluster([...line.split(' '), '--file', file])
  const closed = await serve('serve', temporaryDirectory(), '--port', '0')
  const open = await serve(temporaryDirectory(), host, '0')
  for (const line of [`server add 1 ${open}`, 'shard add 1 1 1gb', 'shard enable 1', 'bucket add photos'])
    expect(await run(line)).toMatchObject({ code: 0 })
  const refusal = { code: 1, stderr: containing('cannot be private') }
  for (const line of ['key create app --bucket photos', 'key create root --admin --yes'])
    expect(await run(line)).toMatchObject(refusal)

  const alarm = 'anybody who can reach it can read and delete the photos of bucket photos'
  for (const line of [`server add 1 ${closed} --update`, 'key create app --bucket photos'])
    expect(await run(line)).toMatchObject({ code: 0 })
  expect((await run('status --check')).stdout).not.toContain(alarm)
  for (const line of [`server add 2 ${open}`, 'shard add 2 2 1gb'])
    expect(await run(line)).toMatchObject({ code: 0 })
  expect(await run('bucket grow photos 2')).toMatchObject(refusal)
  await run(`server add 2 http://127.0.0.1:1 --update`)
  await run(`server add 1 ${open} --update`)
  const { code, stdout } = await run('status --check')
  expect([code === 0, stdout]).toEqual([false, containing(alarm)])
  expect(await run('bucket add more')).toMatchObject(refusal)
  expect(await run('key create second --bucket photos')).toMatchObject({ code: 0 })
})
