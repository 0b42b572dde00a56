// docs/applications/from-nginx.md, with a real nginx.
// @module-tag nginx
// @module-tag openssl
// @module-tag s3-clients
import { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { photo } from '../install/server-round-trip.js'
import { Reader } from './reader.js'

const page = 'applications/from-nginx.md'
const guide = fs.readFileSync(join(workspaceRoot, 'docs', page), 'utf8')
const oddName = 'pets/Kätzchen + 100% & co?.jpg'
const oddNames = [
  oddName,
  'a+b.png',
  'a b#1;$1.JPG',
  'a%20b.jpg',
  '%2e%2e/a.jpg',
  'a.jpg?acl',
  'two\nlines.jpg',
  '猫 "[1]".jpg',
]
const files = {
  // It is listed first, and holds up a slow copy.
  '0.bin': 'x'.repeat(4e6),
  ...Object.fromEntries(oddNames.map((name) => [name, name])),
  'deleted.jpg': 'deleted',
  'replaced.jpg': 'old',
  'unread.jpg': 'unread',
  'theme.css': 'p {}',
  'terms.pdf': '%PDF-1.4',
  '.htaccess': 'hidden',
  'index.php': 'source',
  'dump.sql': 'dump',
  'orders.csv': 'orders',
  'invoices/1.jpg': 'invoice',
}
const oldQueries = [
  // WordPress and Jetpack
  ...[
    '',
    'ver=6.4.2',
    'w=300',
    'w=400&crop=1',
    'fit=1024,768',
    'resize=300%2C200&ssl=1',
    'quality=80&strip=all',
  ],
  // Drupal
  ...['itok=x', 'h=d1cb525d&itok=x', 'h=12345678&itok=x'],
  // Cache busters, and the parameters of other applications
  ...['1700000000', 'v=2', 't=50%', 'size=large', 'format=original', 'width=300', 'expires=1&signature=x'],
  // What S3 would interpret
  ...[
    'acl',
    'tagging',
    'versionId=3',
    'uploadId=1',
    'partNumber=2',
    'w=400&acl',
    'X-Amz-Signature=0',
    'response-content-type=text/html',
  ],
]

/** These stay in the configuration during the move. */
const siteRules = String.raw`
  types { image/jpeg jpg; image/png png; text/css css; application/pdf pdf; }
  add_header X-Frame-Options DENY;
  location / { try_files $uri $uri/ /index.php?$args; }
  location ~ /\. { deny all; }
  location ~* \.(sql|csv)$ { deny all; }
  location ~ \.php$ { return 200 'the application'; }
  location ~* \.(jpe?g|png|css|pdf)$ { expires 30d; add_header Access-Control-Allow-Origin *; }`
const oldUploads = `
  location /uploads/ { try_files $uri =404; }
  location ^~ /uploads/invoices/ { auth_basic Invoices; auth_basic_user_file /etc/nginx/htpasswd; }`

function blocksOf(language: string): string[] {
  const blocks = [...guide.matchAll(/^```(\w+)\n([^]*?)^```/gm)]
  return blocks.flatMap(([, each, text = '']) => (each === language ? text : []))
}

function pathOf(name: string): string {
  return name.split('/').map(encodeURIComponent).join('/')
}

/** It becomes the site of the reader's commands. Resolves with a function that requests a path below /uploads/. */
async function startSite({ home, here }: Reader, locations: string) {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${each};`,
  )
  const rules = `root ${home}/www; ${siteRules}\n${locations.replaceAll('/etc/nginx', home)}`
  const nginx = await NginxProcess.start(
    ({ port }) => `pid nginx.pid; error_log error.log; events {}
      http { access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port};\n${rules}\n} }`,
  )
  onTestFinished(() => nginx.close())
  here.set('https://www.example.com', nginx.url)
  return (path: string, init?: RequestInit) => fetch(`${nginx.url}/uploads/${path}`, init)
}

/** What the move must not change. */
async function summaryOf(response: Response) {
  const names = ['content-type', 'last-modified', 'cache-control', 'access-control-allow-origin']
  const body = hash('md5', Buffer.from(await response.arrayBuffer()))
  return [response.status, body, ...names.map((name) => response.headers.get(name))]
}

async function readAll(site: (path: string) => Promise<Response>, paths: readonly string[]) {
  const responses = await Promise.all(paths.map((path) => site(path)))
  return Promise.all(responses.map(async (each) => (each.ok ? each.text() : each.status)))
}

test('a directory moves in while it changes, keeps its URLs and its rules, and moves back', async () => {
  const reader = await Reader.start(page, {
    'images.yaml': blocksOf('yaml').join(''),
    htpasswd: 'ann:{PLAIN}secret',
  })
  const www = join(reader.home, 'www')
  const host = reader.here.get('127.0.0.1:12002') ?? ''
  reader.here.set('/var/www', www)
  for (const [name, text] of Object.entries(files)) reader.write(`www/uploads/${name}`, text)
  reader.write('www/uploads/pets/cat.jpg', fs.readFileSync(photo))
  const paths = [...oddNames.flatMap((name) => [pathOf(name), `${pathOf(name)}?v=2`]), 'a+b.png', 'none.jpg']
  const unchanged = [...oddNames.flatMap((name) => [name, name]), 'a+b.png', 404]
  const oldSite = await startSite(reader, oldUploads)
  expect(await readAll(oldSite, paths)).toEqual(unchanged)
  await reader.follow('The dry run')
  await reader.follow('Finding protected files')

  reader.here.set('/uploads --file', '/uploads --rate 1kb --file')
  await reader.follow('Switching over')
  const [included = '', location = ''] = blocksOf('nginx')
  reader.write('backpack.conf', included.replace('127.0.0.1:12002', host))
  // The example lacks a rule of this site.
  await startSite(reader, location)
  await expect(reader.follow('Checking the site')).rejects.toThrow('< orders.csv')
  const site = await startSite(reader, location.replace('|sql|', '|sql|csv|'))
  await reader.follow('Checking the site')

  expect(await readAll(site, paths)).toEqual(unchanged)
  for (const query of oldQueries) {
    const [old, now] = [await oldSite(`pets/cat.jpg?${query}`), await site(`pets/cat.jpg?${query}`)]
    expect(await summaryOf(now), query).toEqual(await summaryOf(old))
  }
  for (const path of ['theme.css?ver=3', 'terms.pdf?w=400'])
    expect(await summaryOf(await site(path)), path).toEqual(await summaryOf(await oldSite(path)))
  const part = { headers: { range: 'bytes=2-9' } }
  expect(await summaryOf(await site('pets/cat.jpg', part))).toEqual(
    await summaryOf(await oldSite('pets/cat.jpg', part)),
  )
  for (const query of ['w=400', 'w=800&v=2']) {
    const { headers } = await site(`pets/cat.jpg?${query}`, { headers: { accept: 'image/webp' } })
    expect(Object.fromEntries(headers)).toMatchObject({
      'content-type': 'image/webp',
      'cache-control': 'max-age=2592000',
      vary: 'Accept',
    })
  }
  expect((await site('pets/cat.jpg?w=400&fm=webp&v=2')).headers.get('content-type')).toBe('image/webp')
  const width = Number((await site('pets/cat.jpg', { method: 'HEAD' })).headers.get('x-amz-meta-image-width'))
  expect(await (await site('pets/cat.jpg?fm=json')).json()).toMatchObject({ width })

  const refused = ['.htaccess', 'index.php', 'dump.sql?w=400', 'invoices/1.jpg?w=400', 'invoices%2F1.jpg']
  expect(await readAll(site, refused)).toEqual([403, 403, 403, 401, 401])
  const withPassword = { headers: { authorization: `Basic ${btoa('ann:secret')}` } }
  const invoice = await site('invoices/1.jpg?acl', withPassword)
  expect([await invoice.text(), invoice.headers.get('cache-control')]).toEqual(['invoice', 'no-cache'])
  for (const path of ['unread.jpg', 'unread.jpg?w=400'])
    expect(await (await site(path, { method: 'DELETE' })).text()).toContain('<h1>403 Forbidden')

  const missing = await site('none.jpg?w=400')
  fs.renameSync(www, `${www}-away`)
  const failed = await site('unread.jpg')
  fs.renameSync(`${www}-away`, www)
  expect([missing.status, failed.status]).toEqual([404, 503])
  for (const { headers } of [missing, failed, await site('none.jpg')]) {
    expect(String(headers.get('cache-control'))).not.toMatch(/max-age=\d\d/)
    expect(headers.has('expires')).toBe(false)
  }

  reader.write(
    'change.mjs',
    `import { DeleteObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
    const s3 = new S3Client({ endpoint: 'http://${host}', region: 'us-east-1', forcePathStyle: true })
    await s3.send(new DeleteObjectCommand({ Bucket: 'photos', Key: 'deleted.jpg' }))
    for (const Key of ['replaced.jpg', 'added.jpg'])
      await s3.send(new PutObjectCommand({ Bucket: 'photos', Key, Body: 'new' }))`,
  )
  await reader.type('AWS_ACCESS_KEY_ID=app AWS_SECRET_ACCESS_KEY=$(cat secret-key) node change.mjs')
  await expect(reader.follow('Finishing')).rejects.toMatchObject({ code: 1 })

  reader.here.delete('/uploads --file')
  await reader.follow('Switching over')
  await expect.poll(() => reader.type('backpack status --file ./data')).toContain('and verified')
  expect(await reader.follow('Finishing')).toContain('.htaccess')
  const all = [...paths, 'deleted.jpg', 'replaced.jpg', 'added.jpg', 'unread.jpg']
  const changed = [...unchanged, 404, 'new', 'new', 'unread']
  expect(await readAll(site, all)).toEqual(changed)
  expect(await readAll(site, ['', '?list-type=2', '/'])).toEqual([404, 404, 404])
  expect(await readAll(oldSite, ['deleted.jpg', 'replaced.jpg', 'added.jpg'])).toEqual([
    'deleted',
    'old',
    404,
  ])

  await reader.follow('Going back')
  expect(
    await readAll(await startSite(reader, `location ^~ /uploads/ { alias ${www}/exported/; }`), all),
  ).toEqual(changed)
  const isPublic = (name: string) => (fs.statSync(join(www, 'exported', name)).mode & 0o004) !== 0
  expect(['.', 'pets', oddName, '.backpack-export'].map(isPublic)).toEqual([true, true, true, false])
})

test('old queries also return the photo from a server without an allow-list, with a lifetime in add_header', async () => {
  const reader = await Reader.start(page, { 'images.yaml': '{}' })
  reader.here.set('/var/www', join(reader.home, 'www'))
  reader.write('www/uploads/cat.jpg', fs.readFileSync(photo))
  await reader.follow('Switching over')
  const [included = '', location = ''] = blocksOf('nginx')
  reader.write('backpack.conf', included.replace('127.0.0.1:12002', reader.here.get('127.0.0.1:12002') ?? ''))
  const lifetime = `add_header Cache-Control max-age=2592000; ${/`(proxy_hide_header .+?)`/.exec(guide)?.[1]}`
  const site = await startSite(reader, location.replace('expires 30d;', lifetime))
  const oldSite = await startSite(reader, oldUploads)
  const old = await summaryOf(await oldSite('cat.jpg'))
  for (const query of oldQueries) expect(await summaryOf(await site(`cat.jpg?${query}`)), query).toEqual(old)
})

test('the general guide moves a directory in, whose photo can then be undeleted and exported', async () => {
  const general = 'applications/moving-in.md'
  const reader = await Reader.start(page, { 'images.yaml': '{}', 'www/uploads/pets/cat.jpg': 'moved' })
  reader.here.set('/var/www', join(reader.home, 'www'))
  expect(await reader.follow('Starting a move', general)).toContain('None of its photos is left behind.')
  await expect.poll(() => reader.type('backpack status --file ./data')).toContain('and verified')
  await reader.follow('Finishing a move', general)

  // The import overwrites pets/cat.jpg.
  reader.write('pictures/pets/cat.jpg', 'imported')
  await reader.follow('Importing a directory', 'applications/import-export.md')
  await reader.follow('Restoring deleted photos', 'server/deletion.md')
  await reader.follow('Exporting to a directory', 'applications/import-export.md')
  expect(fs.readFileSync(join(reader.home, 'exported/pets/cat.jpg'), 'utf8')).toBe('moved')
})
