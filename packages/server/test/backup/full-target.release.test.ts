// Full targets on which deleting frees nothing. The target is another Backpack, behind a proxy that rejects uploads.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { runHosted } from '@backpack/test-cluster/command-host'
import { createServer, request as httpRequest } from 'node:http'
import { expect, test } from 'vitest'
import { key, started } from '../start/started.js'
import { Machine } from './machine.js'

const filmBytes = 200_000

/** Has four generations, each with a film of its own. The next run has another film, for which there is no room. */
async function fullTarget({ isVersioned }: { isVersioned: boolean }) {
  const remote = await started({ bucket: 'backups' })
  let isFull = false
  const proxy = createServer((request, response) => {
    const { method, url = '' } = request
    // The target would reject the signature of a run that is dated days ago.
    const { authorization: _signature, ...headers } = request.headers
    if (isFull && method === 'PUT' && Number(headers['content-length']) > filmBytes) {
      request.resume().on('end', () => response.writeHead(507).end())
      return
    }
    if (isVersioned && method === 'PUT') response.setHeader('x-amz-version-id', 'v1')
    const upstream = httpRequest(remote.url + url, { method, headers, agent: false }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    )
    request.pipe(upstream.on('error', () => response.destroy()))
  })
  const env = {
    AWS_ACCESS_KEY_ID: key.accessKeyId,
    AWS_SECRET_ACCESS_KEY: key.secretAccessKey,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${await listenOnFreePort(proxy)}`,
    BACKPACK_BACKUP_KEY: 'ab'.repeat(32),
  }
  const machine = Object.assign(new Machine(), { target: 's3://backups/photos' })
  const replaceFilm = async (day: number) => {
    await machine.put({ film: String(day).repeat(filmBytes) })
    await machine.compact()
  }
  // With these, replacing the film is no large loss, which would protect its generation.
  await machine.put(Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`photo-${at}`, 'photo'])))
  for (const day of [4, 3, 2, 1]) {
    await replaceFilm(day)
    await machine.backUp({ env, clockAheadMs: -day * 86_400_000 })
  }
  await replaceFilm(0)
  isFull = true
  return {
    run: () => machine.run([], { env }),
    async countGenerations() {
      const { stdout } = await runHosted('backpack', ['restore', machine.target, '--list', '--json'], { env })
      return (JSON.parse(stdout) as { generations: unknown[] }).generations.length
    },
  }
}

test('a run stops removing generations when that frees nothing, and the next run removes none', async () => {
  const { run, countGenerations } = await fullTarget({ isVersioned: false })
  const first = await run()
  expect([first.code, first.stderr]).toEqual([1, expect.stringContaining('has freed no space')])
  expect(await countGenerations()).toBe(2)
  const second = await run()
  expect([second.code, second.stderr]).toEqual([1, expect.stringContaining('An earlier run has removed')])
  expect(await countGenerations()).toBe(2)
})

test('a bucket with versioning gets a warning, and keeps all its generations when it is full', async () => {
  const { run, countGenerations } = await fullTarget({ isVersioned: true })
  const { code, stderr } = await run()
  expect([code, stderr]).toEqual([1, expect.stringContaining('removing generations would free nothing')])
  expect(stderr).toContain('add a lifecycle rule')
  expect(await countGenerations()).toBe(4)
})
