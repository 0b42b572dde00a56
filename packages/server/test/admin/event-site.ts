// A server with a receiver for its events.
import type { Core } from '@backpack/coordinator/core'
import { silentLog } from '@backpack/system'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { type OnePortOptions, serveOnePort } from '../../src/start/serve-one-port.js'
import { EventReceiver } from './event-receiver.js'

export async function site(options: Partial<OnePortOptions> = {}) {
  const root = temporaryDirectory()
  const directory = join(root, 'data')
  const start = async (place = directory) => {
    const server = await serveOnePort({
      ...{
        directory: place,
        host: '127.0.0.1',
        port: 0,
        log: silentLog,
        retention: {},
        access: { publicRead: false },
      },
      onFatal: (error) => expect.fail(error.message),
      ...options,
    })
    onTestFinished(server.close)
    await server.coordinator.whenReady()
    return server
  }
  let server = await start()
  const run = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  const send = (method: string, name: string, init?: RequestInit) =>
    fetch(`${server.url}/photos/${name}`, { method, ...init })
  return {
    ...{ root, directory, run, send },
    core: () => server.coordinator.core as Core,
    url: () => server.url,
    receiver: await EventReceiver.start(),
    put: async (name: string) => (await send('PUT', name, { body: name })).status,
    start: async (place?: string) => void (server = await start(place)),
    stop: () => server.close(),
    status: async () =>
      JSON.parse((await run('status', '--json')).stdout) as {
        events: [{ waiting: number }]
        alarms: { code: string }[]
      },
  }
}
