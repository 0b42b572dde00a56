import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { scanBucket } from '../../../../coordinator/src/client.js'

const sortedLines = (path: string) => fs.readFileSync(path, 'utf8').split('\n').sort()

/** The order of their uploads differs from that of the listing. */
const names = Array.from({ length: 250 }, (_, at) => `a-${(at * 37) % 250}.jpg`)

test('an export follows the disk, with equal files, map and summary for a running and a stopped server', async () => {
  const server = new TestServer()
  await server.start()
  for (const name of ['a/b', ...names, 'a', 'x//y']) await server.write(name, name)
  await server.write('large', Buffer.alloc(2_000_000, 'large'))
  await server.write('larger', Buffer.alloc(9_000_000, 'larger'))
  const headers = { 'x-amz-meta-by': 'me', 'x-amz-tagging': 'a=b' }
  expect((await server.request('described', { method: 'PUT', body: 'x', headers })).ok).toBe(true)

  const exportAll = async () => {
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
  const running = await exportAll()
  expect(running.isInDiskOrder).toBe(true)
  for (const name of names)
    expect(running.result.files).toContainEqual(expect.stringMatching(`^${name} \\S+ ${hash('md5', name)}$`))
  await server.stop()
  expect(await exportAll()).toEqual(running)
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
