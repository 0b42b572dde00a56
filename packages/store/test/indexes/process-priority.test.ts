import { findBuiltFile, forkWorker } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { getPriority } from 'node:os'
import { expect, onTestFinished, test } from 'vitest'

test.runIf(process.platform === 'linux')(
  'all threads of an index process get a low priority for a large store',
  async () => {
    const path = temporaryDirectory()
    const child = forkWorker(findBuiltFile('names-worker.js', import.meta.url)!)
    const exited = once(child, 'exit')
    onTestFinished(async () => void (await (child.kill('SIGKILL') && exited)))
    const send = (request: object) => child.send([{ id: 1, indexId: 1, request }])
    const follow = (logBytes: number) =>
      send({ kind: 'follow', isShort: false, volumes: [{ id: 1, identity: '', endBytes: 0, logBytes }] })
    const priorities = () =>
      new Set(readdirSync(`/proc/${child.pid}/task`).map((id) => getPriority(Number(id))))
    send({ kind: 'open', orders: { name: 'names', path, volumesPath: path, uuid: '' } })
    await once(child, 'message')
    follow(1e6)
    await once(child, 'message')
    expect(priorities()).toEqual(new Set([getPriority()]))
    follow(1e9)
    await expect.poll(priorities).toEqual(new Set([Math.max(10, getPriority())]))
  },
)
