// Files that somebody writes to while they are sent. Nothing of them may be stored.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { DirectorySource, HttpTarget, type Source, type SourceEntry } from '@backpack/transfer'
import { StoreTarget } from '../../src/transfer/store-target.js'
import { backpack } from '../cli/backpack.js'
import { runDaemon } from '../helpers/daemon.js'
import { runToEnd } from './run.js'

const sizeBytes = 3_000_000

const changes = {
  'grows by a piece': (path: string) => fs.appendFileSync(path, Buffer.alloc(1_000_000, 'b')),
  'is written anew': (path: string) => {
    fs.writeFileSync(path, Buffer.alloc(sizeBytes, 'c'))
    fs.utimesSync(path, 1, 1)
  },
  'becomes shorter': (path: string) => fs.truncateSync(path, sizeBytes / 2),
}

/** Changes each file after its first chunk was read. */
class ChangedWhileRead extends DirectorySource implements Source {
  readonly #change: () => void

  constructor(root: string, change: () => void) {
    super(root)
    this.#change = change
  }

  override async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    for await (const entry of super.entries()) {
      if (entry.kind === 'rejection') throw new Error(entry.reason)
      const change = this.#change
      yield {
        ...entry,
        async *open() {
          let changed = false
          for await (const piece of entry.open()) {
            yield piece
            if (!changed) change()
            changed = true
          }
        },
      }
    }
  }
}

test.each(Object.entries(changes))('nothing is imported of a file that %s', async (_title, change) => {
  const { store, url } = await runDaemon()
  for (const target of [new StoreTarget(store), new HttpTarget(new URL(url), { connectionsMax: 1 })]) {
    const root = temporaryDirectory()
    const path = join(root, 'film.mp4')
    fs.writeFileSync(path, Buffer.alloc(sizeBytes, 'a'))
    const { results } = await runToEnd(new ChangedWhileRead(root, () => change(path)), target)
    expect(results).toMatchObject([{ outcome: 'failed' }])
    expect(results[0]?.reason).toContain('changed while it was read')
    expect(await store.head('film.mp4')).toBeUndefined()
    if (target instanceof HttpTarget) await target.close()
  }
})

test('an upload of a file that grows is reported, and the other files are uploaded', async () => {
  const folder = temporaryDirectory()
  const [growing, steady] = [join(folder, 'growing'), join(folder, 'steady')]
  // More than fits between the two processes.
  fs.writeFileSync(growing, '')
  fs.truncateSync(growing, 64 * 1024 * 1024)
  fs.writeFileSync(steady, 'photo')
  const complete: (string | undefined)[] = []
  const server = createServer((request, response) => {
    request.on('error', () => undefined)
    if (request.url === '/growing') request.once('data', () => fs.appendFileSync(growing, 'more'))
    void once(request.resume(), 'end').then(
      () => {
        if (request.method === 'PUT') complete.push(request.url)
        response.writeHead(201).end()
      },
      () => undefined,
    )
  })
  const url = `http://127.0.0.1:${await listenOnFreePort(server)}/`
  const { code, stderr, stdout } = await backpack(['upload', growing, steady, '--url', url])
  expect(stderr).toContain(`${growing}: The file changed while it was read`)
  expect(stderr).toContain('1 file of 2 not uploaded.')
  expect(stdout).toContain('Stored')
  expect(code).toBe(1)
  expect(complete).toEqual(['/steady'])
})
