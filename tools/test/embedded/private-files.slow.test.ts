import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { otherModes, setModes } from '@backpack/test-cluster/modes-below'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const bin = join(dirname(dirname(dirname(fileURLToPath(import.meta.url)))), 'bin', 'embedded.cjs')
const limitMs = 120_000

test('`npm start` has a trash, and only its owner can read the data, even if it was world-readable before', async () => {
  const directory = join(temporaryDirectory(), 'data')
  for (const name of ['before', 'after']) {
    const server = new ServerProcess(process.execPath, [bin, directory, '--port', '0', '--store-port', '0'])
    onTestFinished(() => server.stop())
    const [, url = ''] = await server.printed(/at (http:\S+) \(one shard/, limitMs)
    await server.printed(/Ctrl-C stops it/, limitMs)
    expect(server.stderr).toMatch(/kept for 7 days/)
    // This one goes through a spool file.
    const put = await fetch(url + name, { method: 'PUT', body: Buffer.alloc(2 ** 21, name) })
    expect(put.status).toBe(200)
    expect(otherModes(directory, { directories: 0o700, files: 0o600 })).toEqual([])
    await server.stop()
    setModes(directory, { directories: 0o755, files: 0o644 })
  }
})
