// Servers that end with the test.
import { startCommand } from '@backpack/test-cluster/run-command'
import { Store } from '@backpack/store'
import { onTestFinished } from 'vitest'
import { type BackpackOptions, startBackpack } from '../../src/index.js'
import { type Credentials, s3Client } from './s3-client.js'

export const key: Credentials = { accessKeyId: 'app', secretAccessKey: 'the secret of the app' }
export const keyVariables = { BACKPACK_ACCESS_KEY: key.accessKeyId, BACKPACK_SECRET_KEY: key.secretAccessKey }

export async function started(options?: BackpackOptions) {
  const backpack = await startBackpack(options)
  onTestFinished(backpack.close)
  return { ...backpack, ...s3Client(backpack.url, backpack.s3Config.credentials) }
}

/** Resolves when `backpack start` has printed all of its start message. */
export async function startedCommand(args: readonly string[], env: Record<string, string> = {}) {
  const command = startCommand('backpack', ['start', '--port', '0', ...args], { env })
  const [message = '', url = ''] = await command.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
  const stop = () => {
    command.kill('SIGTERM')
    return command.ended()
  }
  return { command, url, message, stop, anonymous: s3Client(url), signed: s3Client(url, key) }
}

/** The keys of the bucket `photos` that a store has on its disk. */
export async function keysOnDisk(path: string): Promise<string[]> {
  await using store = await Store.open({ path, readOnly: true })
  const keys: string[] = []
  for await (const { info } of store.scan()) keys.push(info.name.replace(/^-\/b\/photos(?:\.\.\w+)?\//, ''))
  return keys.sort()
}
