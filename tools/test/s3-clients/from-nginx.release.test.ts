// docs/guides/from-nginx.md, with a real nginx.
// @module-tag nginx
// @module-tag openssl
// @module-tag s3-clients
import { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { photo } from '../install/server-round-trip.js'
import { Reader } from './reader.js'

const page = 'guides/from-nginx.md'
const oddName = 'pets/Kätzchen + 100% & co?.jpg'
const files = {
  // It is listed first, and holds up a slow copy.
  '0.bin': 'x'.repeat(4e6),
  [oddName]: 'odd',
  'a+b.png': 'plus',
  'deleted.jpg': 'deleted',
  'replaced.jpg': 'old',
  'unread.jpg': 'unread',
  '.htaccess': 'hidden',
}

/** Resolves with a function that requests a path below /uploads/. */
async function startSite(locations: string) {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${each};`,
  )
  const nginx = await NginxProcess.start(
    ({ port }) => `pid nginx.pid; error_log error.log; events {}
      http { access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port};\n${locations}\n} }`,
  )
  onTestFinished(() => nginx.close())
  return (path: string, init?: RequestInit) => fetch(`${nginx.url}/uploads/${path}`, init)
}

async function readAll(site: (path: string) => Promise<Response>, paths: readonly string[]) {
  const responses = await Promise.all(paths.map((path) => site(path)))
  return Promise.all(responses.map(async (each) => (each.ok ? each.text() : each.status)))
}

test('a directory moves in while it changes, keeps its URLs, and moves back', async () => {
  const reader = await Reader.start(page)
  const www = join(reader.home, 'www')
  reader.here.set('/var/www', www)
  for (const [name, text] of Object.entries(files)) reader.write(`www/uploads/${name}`, text)
  fs.copyFileSync(photo, join(www, 'uploads/pets/cat.jpg'))
  const paths = [encodeURIComponent(oddName).replace('%2F', '/'), 'a+b.png', 'a+b.png?v=2', 'none.jpg']
  const unchanged = ['odd', 'plus', 'plus', 404]
  const oldSite = await startSite(`location /uploads/ { root ${www}; }`)
  expect(await readAll(oldSite, paths)).toEqual(unchanged)

  reader.here.set('/uploads --file', '/uploads --rate 1kb --file')
  await reader.follow('Switching over')
  const host = reader.here.get('127.0.0.1:12002') ?? ''
  const guide = fs.readFileSync(join(workspaceRoot, 'docs', page), 'utf8')
  const [, locations = ''] = /^```nginx\n([^]*?)^```/m.exec(guide) ?? []
  const site = await startSite(locations.replace('127.0.0.1:12002', host))
  expect(await readAll(site, paths)).toEqual(unchanged)
  expect((await site('pets/cat.jpg?w=400')).status).toBe(200)
  const [old, now] = [await oldSite('pets/cat.jpg'), await site('pets/cat.jpg')]
  expect(now.headers.get('content-type')).toBe('image/jpeg')
  expect(now.headers.get('last-modified')).toBe(old.headers.get('last-modified'))
  expect(Buffer.from(await now.arrayBuffer())).toEqual(fs.readFileSync(photo))
  expect((await site('unread.jpg', { method: 'DELETE' })).status).toBe(403)

  reader.write(
    'change.mjs',
    `import { DeleteObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
    const s3 = new S3Client({ endpoint: 'http://${host}', region: 'us-east-1', forcePathStyle: true })
    await s3.send(new DeleteObjectCommand({ Bucket: 'photos', Key: 'deleted.jpg' }))
    for (const Key of ['replaced.jpg', 'added.jpg'])
      await s3.send(new PutObjectCommand({ Bucket: 'photos', Key, Body: 'new' }))`,
  )
  await reader.type('AWS_ACCESS_KEY_ID=app AWS_SECRET_ACCESS_KEY=$(cat app.secret) node change.mjs')
  await expect(reader.follow('Finishing')).rejects.toThrow('only in the origin')

  reader.here.delete('/uploads --file')
  await reader.follow('Switching over')
  await expect.poll(() => reader.type('backpack status --file ./data')).toContain('and verified')
  await reader.follow('Finishing')
  const all = [...paths, 'deleted.jpg', 'replaced.jpg', 'added.jpg', 'unread.jpg', '.htaccess']
  const changed = [...unchanged, 404, 'new', 'new', 'unread', 404]
  expect(await readAll(site, all)).toEqual(changed)
  expect(await readAll(site, ['', '?list-type=2', '/'])).toEqual([404, 404, 404])
  expect(await readAll(oldSite, ['deleted.jpg', 'replaced.jpg', 'added.jpg'])).toEqual([
    'deleted',
    'old',
    404,
  ])

  await reader.follow('Going back')
  expect(await readAll(await startSite(`location /uploads/ { alias ${www}/exported/; }`), all)).toEqual(
    changed,
  )
  const isPublic = (name: string) => (fs.statSync(join(www, 'exported', name)).mode & 0o004) !== 0
  expect(['.', 'pets', oddName, '.backpack-export'].map(isPublic)).toEqual([true, true, true, false])
})
