// `bucket strip-slashes` on a server. tools/test/s3-clients/minio-comparison.release.test.ts compares the result with MinIO.
import { openTree, setBucketSettings } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import aws4 from 'aws4'
import { createHash, createHmac } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { photo } from '../../../../tools/test/install/server-round-trip.js'
import { s3Client } from '../start/s3-client.js'
import { key, keyVariables, startedCommand } from '../start/started.js'

async function startedServer() {
  const directory = temporaryDirectory()
  const server = await startedCommand([directory], keyVariables)
  async function run(words: string, expectedCode = 0): Promise<string> {
    const env = { AWS_ACCESS_KEY_ID: key.accessKeyId, AWS_SECRET_ACCESS_KEY: key.secretAccessKey }
    const { code, stdout, stderr } = await runHosted('backpack', [...words.split(' '), '--file', directory], {
      env,
    })
    expect(code, stderr).toBe(expectedCode)
    return stdout + stderr
  }
  async function send(method: string, path: string, headers: Record<string, string>, body = '', by = key) {
    const request = {
      method,
      path,
      host: new URL(server.url).host,
      service: 's3',
      headers,
      ...(body && { body }),
    }
    const { Host: _, 'Content-Length': __, ...signed } = aws4.sign(request, by).headers!
    const init = { method, headers: signed as Record<string, string>, ...(body && { body }) }
    const response = await fetch(server.url + path, init)
    return `${response.status} ${await response.text()}`
  }
  return { ...server, directory, run, send }
}

test('only an empty bucket can opt in, and it keeps the setting when it is recovered', async () => {
  const { run, signed, url } = await startedServer()
  await run('bucket strip-slashes missing', 1)
  await signed.status('PUT', '/photos//a', 'a')
  expect([await signed.get('/photos//a'), await signed.get('/photos/a')]).toEqual(['a', 404])
  expect(await run('bucket strip-slashes photos', 1)).toContain('has objects')
  await signed.status('DELETE', '/photos//a')
  expect(await run('bucket strip-slashes photos', 1)).toContain('/a in its trash')
  await run('bucket add begun')
  await signed.status('POST', '/begun/a?uploads')
  expect(await run('bucket strip-slashes begun', 1)).toContain('unfinished uploads')

  await run('bucket add moved')
  await run('bucket strip-slashes moved --dry-run')
  expect(await run('bucket show moved')).not.toContain('strips')
  await run('bucket strip-slashes moved')
  expect(await run('bucket show moved')).toContain('Bucket moved strips leading slashes')
  for (const method of ['DELETE', 'PUT', 'GET']) expect(await signed.status(method, '/moved///')).toBe(400)
  await signed.status('PUT', '/moved///a', 'a')
  await run('bucket strip-slashes moved')
  expect(await signed.keys('moved')).toEqual(['a'])
  await signed.status('PUT', '/moved//u//1.jpg', '1')
  expect([await signed.get('/moved/u/1.jpg'), await signed.get('/moved/u//1.jpg')]).toEqual(['1', 404])
  await signed.status('DELETE', '/moved/u/1.jpg')

  const before = new Date().toISOString()
  expect([await signed.status('DELETE', '/moved//a'), await signed.status('DELETE', '/moved')]).toEqual([
    204, 204,
  ])
  await run(`rewind moved --to ${before} --yes`)
  const { secretKey } = JSON.parse(await run('key create again --bucket moved --json')) as {
    secretKey: string
  }
  const again = s3Client(url, { accessKeyId: 'again', secretAccessKey: secretKey })
  expect(await again.get('/moved//a')).toBe('a')
})

test('a bucket that keeps repeated slashes goes on doing so while it has such a key', async () => {
  const { run, signed, directory } = await startedServer()
  await run('bucket add plain')
  const tree = await openTree({ file: join(directory, 'cluster.json') })
  for (const name of ['photos', 'plain'])
    await setBucketSettings(tree, { name, settings: { stripsSlashes: true } })
  await tree.close()
  await expect.poll(() => signed.status('HEAD', '/plain//')).toBe(400)
  await signed.status('PUT', '/photos//u//1.jpg', '1')
  await signed.status('PUT', '/plain/u/1.jpg', '1')
  expect(await run('bucket strip-slashes photos', 1)).toContain('u//1.jpg')
  await run('bucket strip-slashes plain')
  for (const name of ['photos', 'plain']) expect(await signed.get(`/${name}//u//1.jpg`)).toBe('1')
})

test('a rewind from a backup names the keys that the bucket now refuses, and restores the rest', async () => {
  const { run, signed, directory } = await startedServer()
  const backup = temporaryDirectory()
  for (const name of ['/a.jpg', 'c.jpg']) await signed.status('PUT', `/photos/${name}`, name)
  expect((await runHosted('backpack', ['backup', directory, backup])).code).toBe(0)
  const before = new Date().toISOString()
  for (const name of ['/a.jpg', 'c.jpg']) await signed.status('DELETE', `/photos/${name}`)
  const tree = await openTree({ file: join(directory, 'cluster.json') })
  await setBucketSettings(tree, { name: 'photos', settings: { stripsSlashes: true } })
  await tree.close()
  const printed = await run(`rewind photos --to ${before} --from-backup ${backup} --yes`, 3)
  expect(printed).toMatch(/\/a\.jpg[^]*strips leading slashes/)
  expect(await signed.keys('photos')).toEqual(['c.jpg'])
})

test('access checks see the key without its slashes, and signatures the path as it was sent', async () => {
  const { run, send, signed, anonymous, url } = await startedServer()
  await run('bucket strip-slashes photos')
  await run('bucket allow photos * --prefix public/')
  const bytes = readFileSync(photo)
  for (const name of ['public/a', 'own/a', 'theirs/a']) await signed.status('PUT', `/photos//${name}`, bytes)
  const keyWith = async (accessKeyId: string, prefix: string) => {
    const printed = await run(`key create ${accessKeyId} --bucket photos --prefix ${prefix} --json`)
    return { accessKeyId, secretAccessKey: /"secretKey": ?"([^"]+)/.exec(printed)![1]! }
  }
  const statuses = (client: typeof signed, name: string) =>
    Promise.all(['', '?w=40'].map((query) => client.status('GET', `/photos/${name}${query}`)))
  expect(await statuses(anonymous, '/public/a')).toEqual([200, 200])
  expect(await statuses(anonymous, '/theirs/a')).toEqual([403, 403])
  expect(await statuses(s3Client(url, await keyWith('unset', '//')), '/theirs/a')).toEqual([403, 403])

  for (const limited of [await keyWith('plain', 'own/'), await keyWith('slashed', '/own/')]) {
    const client = s3Client(url, limited)
    expect([await statuses(client, '/own/a'), await statuses(client, 'own/a')].flat()).toEqual([
      200, 200, 200, 200,
    ])
    expect(await statuses(client, '/theirs/a')).toEqual([403, 403])
    const copy = (from: string) =>
      send('PUT', '/photos//own/copy', { 'x-amz-copy-source': from }, '', limited)
    expect(await copy('photos//theirs/a')).toMatch(/^403/)
    expect(await copy('photos//own/a')).toMatch(/^200/)
    const body = `<Delete>${['/own/copy', '/theirs/a', '/'].map((name) => `<Object><Key>${name}</Key></Object>`).join('')}</Delete>`
    const headers = {
      'content-md5': createHash('md5').update(body).digest('base64'),
      'content-type': 'text/xml',
    }
    expect(await send('POST', '/photos?delete', headers, body, limited)).toMatch(
      /<Deleted><Key>own\/copy<.*theirs\/a<\/Key><Code>AccessDenied.*<Key>\/<\/Key><Code>InvalidArgument/,
    )
    expect(await client.get('/photos?scan&prefix=%2Fown%2F')).toContain('own/a')
    expect(await client.get('/photos?scan&prefix=%2F')).toBe(403)
  }
  expect(await signed.keys('photos')).toEqual(['own/a', 'public/a', 'theirs/a'])

  const expires = Math.floor(Date.now() / 1000) + 600
  const v2 = createHmac('sha1', key.secretAccessKey)
    .update(`GET\n\n\n${expires}\n/photos//own/a`)
    .digest('base64')
  const request = {
    host: new URL(url).host,
    path: '/photos//own/a?X-Amz-Expires=600',
    service: 's3',
    signQuery: true,
  }
  const links = [
    aws4.sign(request, key).path!,
    `/photos//own/a?AWSAccessKeyId=app&Expires=${expires}&Signature=${encodeURIComponent(v2)}`,
  ]
  for (const link of links.flatMap((each) => [each, `${each}&w=40`]))
    expect([
      await anonymous.status('GET', link),
      await anonymous.status('GET', link.replace('//', '/')),
    ]).toEqual([200, 403])
})

test("the owner's commands do not report an empty result for a key with its slash", async () => {
  const { run, signed, url } = await startedServer()
  await run('bucket strip-slashes photos')
  await signed.status('PUT', '/photos//u/a', 'a')
  await signed.status('DELETE', '/photos//u/a')
  for (const name of ['photos//u/a', `${url}/photos//u/a`])
    expect(await run(`erased ${name}`, 1)).toContain('OLD BYTES')
  await run('bucket object-acls photos')
  for (const words of [
    'get photos//u/a',
    'undelete photos//u/a',
    'why photos//u/a',
    'trash list photos//u/',
    'rewind photos//u/ --to now --yes',
    'acl photos//u/ --private --yes',
    'generate photos//u/ w=40',
    `export photos ${temporaryDirectory()} --prefix /u/`,
  ])
    expect(await run(words, 1)).toContain('Bucket photos strips leading slashes, so leave them out')
})

test('an import strips slashes unless two names clash, and a move leaves such a name behind', async () => {
  const { run, signed, url } = await startedServer()
  await run('bucket add old')
  await run('bucket strip-slashes photos')
  for (const name of ['/a', 'a', '//b']) await signed.status('PUT', `/old/${name}`, name)
  const source = `s3://old photos --s3-endpoint ${url}`
  expect(await run(`import ${source}`, 1)).toMatch(/so \/a and a would be one object/)
  expect(await signed.keys('photos')).toEqual([])
  const move = await run(`bucket origin photos s3://old --s3-endpoint ${url} --dry-run`)
  expect(move).toContain('Names that cannot be used')
  expect(move).not.toContain('bucket cors')

  await signed.status('DELETE', '/old/a')
  expect(await run(`import ${source} --verify`)).toContain('Read back 2 photos: 0 differ')
  expect(await run(`import ${source}`)).toContain('2 already present')
  const folder = temporaryDirectory()
  writeFileSync(join(folder, 'c'), 'c')
  await run(`import ${folder} photos --prefix /files/`)
  expect(await signed.keys('photos')).toEqual(['a', 'b', 'files/c'])
  expect(await signed.get('/photos/a')).toBe('/a')
  expect(await run(`bucket origin photos ${folder} --prefix /files/`, 2)).toContain('strips leading slashes')
})

test("MinIO's own requests are refused with an alternative, and store nothing", async () => {
  const { run, send, signed, url } = await startedServer()
  const batch = { 'x-amz-meta-snowball-auto-extract': 'true' }
  expect(await send('PUT', '/photos/a.tar', batch, 'tar')).toMatch(/^501 [^]*`import`/)
  const form = new FormData()
  // As in minio-go, the policy does not name the list.
  const conditions = [{ bucket: 'photos' }, { key: 'a' }]
  const policy = btoa(JSON.stringify({ expiration: new Date(Date.now() + 600_000), conditions }))
  form.set('key', 'a')
  form.set('policy', policy)
  form.set('AWSAccessKeyId', key.accessKeyId)
  form.set('signature', createHmac('sha1', key.secretAccessKey).update(policy).digest('base64'))
  form.set('x-minio-fanout-list', '{"key":"b"}')
  form.set('file', new Blob(['a']), 'a')
  const response = await fetch(`${url}/photos`, { method: 'POST', body: form })
  expect(`${response.status} ${await response.text()}`).toMatch(/^501 [^]*CopyObject/)
  expect(await signed.keys('photos')).toEqual([])
  expect(await send('PUT', '/minio/admin/v3/add-user?accessKey=a', {}, 'user')).toMatch(
    /^501 [^]*`key create`/,
  )
  expect(await send('GET', '/minio/v2/metrics/cluster', {})).toMatch(/^501 [^]*\/-\/metrics/)
  await run('bucket add minio')
  expect(await signed.status('PUT', '/minio/admin/a', 'a')).toBe(200)
})
