// @module-tag last-release
// An export in the order of the disks must leave what the last release leaves.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { scanBucket } from '../../../../coordinator/src/client.js'
import { lastRelease, releaseFolder } from '../../../../../tools/setup/releases.mjs'

const sortedLines = (path: string) => fs.readFileSync(path, 'utf8').split('\n').sort()

/** The last release races for a path if two names are close in the listing, so the others lie between them. */
const names = Array.from({ length: 250 }, (_, at) => `a-${(at * 37) % 250}.jpg`)

test('the files, the map and the summary equal those of the last release, also with its stores', async () => {
  const server = new TestServer()
  const builds = { present: server.build, released: releaseFolder(lastRelease) }
  server.build = builds.released
  await server.start()
  for (const name of ['a/b', ...names, 'a', 'x//y']) await server.write(name, name)
  await server.write('large', Buffer.alloc(2_000_000, 'large'))
  await server.write('larger', Buffer.alloc(9_000_000, 'larger'))
  const headers = { 'x-amz-meta-by': 'me', 'x-amz-tagging': 'a=b' }
  expect((await server.request('described', { method: 'PUT', body: 'x', headers })).ok).toBe(true)

  const exportWith = async (build: string) => {
    server.build = build
    const [folder, map] = [temporaryDirectory(), join(temporaryDirectory(), 'map')]
    const summary = await server.run('export', 'photos', folder, '--map', map, '--json')
    const paths = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()
    const files = paths.flatMap((name) => {
      const path = join(folder, name)
      const stats = fs.statSync(path)
      if (name.endsWith('.ndjson')) return sortedLines(path)
      return stats.isFile() ? `${name} ${stats.mtimeMs} ${hash('md5', fs.readFileSync(path))}` : name
    })
    const [first, last] = [names[1]!, names[244]!].map((name) => fs.statSync(join(folder, name)).birthtimeMs)
    // The second name comes first in the listing.
    return { result: { summary, files, map: sortedLines(map) }, isInDiskOrder: first! < last! }
  }
  const { result } = await exportWith(builds.released)
  expect(await exportWith(builds.present)).toMatchObject({ result })
  await server.stop()
  expect(await exportWith(builds.present)).toEqual({ result, isInDiskOrder: true })
  await server.start()
  expect(await exportWith(builds.present)).toEqual({ result, isInDiskOrder: true })
})

test('an export to S3 follows the disk too, and keeps the metadata', async () => {
  const server = await new TestServer({ env: { AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '' } }).start()
  for (const name of names)
    await server.request(name, { method: 'PUT', body: name, headers: { 'x-amz-meta-by': 'me' } })
  await fetch(`${server.url}/copy`, { method: 'PUT' })
  const words = ['export', 'photos', 's3://copy/in', '--s3-endpoint', server.url, '--parallel', '1', '--json']
  expect(JSON.parse(await server.run(...words, '--verify'))).toMatchObject({
    counts: { exported: 250 },
    verified: 250,
  })
  const copied: string[] = []
  for await (const entry of scanBucket({ endpoint: server.url, bucket: 'copy' }))
    if (entry.type === 'object' && entry.headers['x-amz-meta-by'] === 'me') copied.push(entry.key)
  expect(copied).toHaveLength(250)
  expect(copied.indexOf(`in/${names[1]}`)).toBeLessThan(copied.indexOf(`in/${names[244]}`))
  expect(JSON.parse(await server.run(...words))).toMatchObject({ counts: { exported: 0, present: 250 } })
})
