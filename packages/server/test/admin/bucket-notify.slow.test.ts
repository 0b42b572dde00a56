// The events of a server's bucket.
import { FileTree, setBucketSettings } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { site } from './event-site.js'

test('every kind of change has an event, but a fetch from an origin has none', async () => {
  const { root, directory, url, run, send, put, receiver } = await site({
    images: { describe: true },
    limits: { lifecycleEveryMs: 100 },
  })
  const folder = (name: string) => {
    mkdirSync(join(root, name))
    writeFileSync(join(root, name, name), name)
    return join(root, name)
  }
  await receiver.subscribe(run)
  const body = await sharp({ create: { width: 30, height: 20, channels: 3, background: 'red' } })
    .png()
    .toBuffer()
  const uploaded = await send('PUT', 'a%20b%2B%C3%A9.png', { body, headers: { 'x-amz-meta-owner': 'ann' } })
  await expect
    .poll(() => receiver.messages)
    .toMatchObject([{ EventName: 's3:ObjectCreated:Put', Key: 'photos/a b+é.png' }])
  expect(receiver.records[0]).toMatchObject({
    eventName: 'ObjectCreated:Put',
    s3: {
      bucket: { name: 'photos' },
      object: {
        size: body.length,
        eTag: uploaded.headers.get('etag')!.slice(1, -1),
        contentType: 'image/png',
        userMetadata: {
          'X-Amz-Meta-Owner': 'ann',
          'X-Amz-Meta-Image-Width': '30',
          'X-Amz-Meta-Image-Thumbhash': uploaded.headers.get('x-amz-meta-image-thumbhash'),
        },
      },
    },
  })

  const form = new FormData()
  form.set('key', 'form')
  form.set('file', new Blob(['form']))
  await send('POST', '', { body: form })
  await put('cat')
  await send('PUT', 'copy', { headers: { 'x-amz-copy-source': '/photos/cat' } })
  const [, id] = /<UploadId>(.*?)</.exec(await (await send('POST', 'parts?uploads')).text())!
  const part = await send('PUT', `parts?uploadId=${id}&partNumber=1`, { body: 'part' })
  const parts = `<Part><PartNumber>1</PartNumber><ETag>${part.headers.get('etag')}</ETag></Part>`
  await send('POST', `parts?uploadId=${id}`, {
    body: `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`,
  })
  await put('old')
  const moves = JSON.stringify({ moves: [{ key: 'old', to: 'new' }] })
  const headers = { origin: url(), 'content-type': 'application/json' }
  await fetch(`${url()}/-/ui/move?bucket=photos`, { method: 'POST', headers, body: moves })
  await send('PUT', 'cat?tagging', { body: '<Tagging><TagSet></TagSet></Tagging>' })
  expect((await send('PUT', 'cat', { body: 'no', headers: { 'if-none-match': '*' } })).status).toBe(412)
  await send('DELETE', 'unknown')
  await send('DELETE', 'cat')
  expect(await run('undelete', 'photos/cat')).toMatchObject({ code: 0 })
  const before = new Date().toISOString()
  await send('POST', '?delete', { body: '<Delete><Object><Key>copy</Key></Object></Delete>' })
  expect(await run('import', folder('imported'), 'photos')).toMatchObject({ code: 0 })
  expect(await run('rewind', 'photos', '--to', before, '--delete-newer', '--yes')).toMatchObject({ code: 0 })
  expect(await run('bucket', 'origin', 'photos', folder('fetched'))).toMatchObject({ code: 0 })
  expect((await send('GET', 'fetched')).status).toBe(200)
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  const lifecycle = [{ id: 'old', enabled: true, prefix: 'parts', expireAtMs: 0 }]
  await setBucketSettings(tree, { name: 'photos', settings: { lifecycle } })

  const byKey = () =>
    receiver.changes.toSorted((one, other) => one.split(' ')[1]!.localeCompare(other.split(' ')[1]!))
  await expect
    .poll(byKey)
    .toEqual([
      'Put a+b%2B%C3%A9.png',
      ...['Put cat', 'Delete cat', 'Copy cat'],
      ...['Copy copy', 'Delete copy', 'Copy copy'],
      'Post form',
      ...['Put imported', 'Delete imported'],
      ...['Copy new', 'Put old', 'Delete old'],
      ...['CompleteMultipartUpload parts', 'Delete parts'],
    ])
  await expect.poll(async () => (await send('HEAD', 'parts')).status).toBe(404)
})

test('events wait for their receiver through a restart, and it is told when some were dropped', async () => {
  const { root, directory, run, send, put, receiver, start, stop, status } = await site({
    limits: { eventsPerBucketMax: 4 },
  })
  const alarms = async () =>
    (await status()).alarms.map(({ code }) => code).filter((code) => code.startsWith('EVENTS'))
  await receiver.subscribe(
    run,
    '--prefix',
    'in',
    '--suffix',
    '.jpg',
    '--kind',
    'created',
    '--format',
    'minio',
  )
  expect((await run('bucket', 'notify', 'photos', '--test')).code).toBe(0)
  receiver.statusOf = () => 307
  expect((await run('bucket', 'notify', 'photos', '--test')).stderr).toContain('redirects are not followed')
  for (const name of ['out.jpg', 'in.png', 'in1.jpg']) await put(name)
  await send('DELETE', 'in1.jpg')
  expect([(await status()).events[0].waiting, await alarms()]).toEqual([1, ['EVENTS_DELAYED']])
  expect((await run('bucket', 'notify', 'photos', '--off')).stderr).toContain('has 1 undelivered event')
  expect(await (await send('DELETE', '')).text()).toContain('target for events')
  for (const number of [2, 3, 4, 5]) expect(await put(`in${number}.jpg`)).toBe(200)
  expect(await alarms()).toEqual(['EVENTS_DROPPED'])
  expect((await run('status')).stdout).toMatch(
    /photos to http:\S+: 4 waiting, of at most 4; dropping new ones/,
  )
  for (const words of [['audit'], ['status', '--json'], ['bucket', 'show', 'photos', '--json']])
    expect((await run(...words)).stdout).not.toMatch(/whsec_|private-path/)

  await stop()
  // An event that the receiver rejects does not hold up the others.
  receiver.statusOf = (body) => (body.includes('in1.jpg') ? 400 : 204)
  await start()
  await expect.poll(() => receiver.notices).toEqual(['s3:TestEvent', 'backpack:EventsDropped'])
  await put('in6.jpg')
  await expect.poll(() => receiver.changes).toEqual([2, 3, 4, 6].map((number) => `Put in${number}.jpg`))
  expect(receiver.records[0]!.eventName).toBe('s3:ObjectCreated:Put')

  expect(await runHosted('backpack', ['backup', directory, join(root, 'backup')])).toMatchObject({ code: 0 })
  expect((await run('bucket', 'notify', 'photos', '--off', '--force')).stderr).toContain(
    'discards 1 undelivered',
  )
  await receiver.subscribe(run)
  await put('last')
  await expect.poll(() => receiver.changes.at(-1)).toBe('Put last')
  await expect.poll(async () => (await status()).events[0].waiting).toBe(0)
})

test('a change whose event cannot be queued fails, and its repetition has the event', async () => {
  const { root, directory, run, send, put, receiver, start, stop } = await site()
  await put('cat')
  const obstacle = join(directory, 'queue', 'events')
  writeFileSync(obstacle, '')
  await receiver.subscribe(run)
  const upload = `parts?uploadId=${/<UploadId>(.*?)</.exec(await (await send('POST', 'parts?uploads')).text())![1]}`
  const etag = (await send('PUT', `${upload}&partNumber=1`, { body: 'part' })).headers.get('etag')
  const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  const change = async () => [
    await put('dog'),
    (await send('DELETE', 'cat')).status,
    (await send('POST', upload, { body })).status,
  ]
  expect(await change()).toEqual([503, 503, 503])
  // This closes the upload, although its object exists.
  await send('DELETE', upload)
  rmSync(obstacle)
  expect(await change()).toEqual([200, 204, 200])
  await expect
    .poll(() => receiver.changes)
    .toEqual(['Delete cat', 'CompleteMultipartUpload parts', 'Put dog'])
  expect(await (await send('GET', 'parts')).text()).toBe('part')

  // A restored server lacks the events that were waiting.
  expect(await runHosted('backpack', ['backup', directory, join(root, 'backup')])).toMatchObject({ code: 0 })
  await stop()
  const drill = await runHosted('backpack', ['restore', join(root, 'backup'), join(root, 'drill'), '--drill'])
  expect([drill.code, drill.stdout]).toEqual([0, expect.stringContaining('bucket photos are turned off')])
  const hasTarget = (path: string) => readFileSync(join(path, 'cluster.json'), 'utf8').includes(receiver.url)
  expect([hasTarget(directory), hasTarget(join(root, 'drill'))]).toEqual([true, false])
  const restored = await runHosted('backpack', ['restore', join(root, 'backup'), join(root, 'restored')])
  expect([restored.code, restored.stderr]).toEqual([0, expect.stringContaining('will send events')])
  await start(join(root, 'restored'))
  await expect.poll(() => receiver.notices).toEqual(['backpack:EventsDropped'])
})

test('hundreds of events that the receiver rejects do not hold up a new one', async () => {
  const { run, put, receiver } = await site()
  await receiver.subscribe(run)
  receiver.statusOf = (body) => (body.includes('rejected') ? 500 : 204)
  // At the pace for a receiver that is unavailable, they would outlast the poll.
  for (let round = 0; round < 25; round++)
    await Promise.all(Array.from({ length: 32 }, (_, at) => put(`rejected-${round}-${at}`)))
  await put('cat')
  await expect.poll(() => receiver.changes).toEqual(['Put cat'])
})

test('a receiver that never responds delays no upload, and workers queue events too', async () => {
  const { run, put, receiver, status } = await site({ workers: 2 })
  await receiver.subscribe(run)
  receiver.statusOf = () => undefined
  for (let at = 0; at < 40; at++) expect(await put(`photo-${at}`)).toBe(200)
  expect((await status()).events[0].waiting).toBe(40)
  expect(receiver.attempts).toBeGreaterThan(0)
})

test('each format encodes keys in its own way, and only a URL replaces the settings', async () => {
  const { run, send, put, receiver } = await site()
  const notify = (...words: string[]) => run('bucket', 'notify', 'photos', ...words)
  expect(await notify('--new-secret')).toMatchObject({ code: 1 })
  await receiver.subscribe(run)
  const headers = { 'x-amz-meta-a': Buffer.from('Zoë').toString('latin1'), 'x-amz-meta-b': 'Zoë' }
  await send('PUT', 'u/7/a%20b', { body: 'a', headers })
  await receiver.subscribe(run, '--format', 'minio')
  const { secret } = JSON.parse((await notify('--new-secret', '--json')).stdout) as { secret: string }
  expect(secret).not.toBe(receiver.secret)
  receiver.secret = secret
  await put('u/8')
  await expect.poll(() => receiver.changes).toEqual(['Put u/7/a+b', 'Put u%2F8'])
  expect(receiver.records[0]!.s3.object.userMetadata).toMatchObject({
    'X-Amz-Meta-A': 'Zoë',
    'X-Amz-Meta-B': 'Zoë',
  })
  expect(Object.keys(receiver.records[0]!.responseElements)).toEqual(['x-amz-request-id', 'x-amz-id-2'])
  expect((await run('bucket', 'show', 'photos')).stdout).toContain('minio')

  const { stdout, stderr } = await notify(receiver.url, '--prefix', '/uploads/', '--suffix', '*.jpg')
  expect(stdout).toContain('The format changed from "minio" to "s3"')
  expect(stderr).toMatch(/neither a pattern.*neither with a slash/s)
  for (const response of [
    await send('GET', '?events=s3:ObjectCreated:*&prefix='),
    await send('PUT', '?notification'),
  ])
    expect([response.status, await response.text()]).toEqual([501, expect.stringContaining('bucket notify')])
})

test('a receiver gets no request before its Retry-After has passed', async () => {
  const { run, put, receiver } = await site()
  await receiver.subscribe(run)
  const timesMs: number[] = []
  receiver.headers = { 'retry-after': '4' }
  receiver.statusOf = () => (timesMs.push(performance.now()) === 1 ? 429 : 204)
  await put('cat')
  await expect.poll(() => receiver.changes).toEqual(['Put cat'])
  expect(timesMs[1]! - timesMs[0]!).toBeGreaterThan(4_000)
})

test('the header Authorization stays secret, and follows to no other URL', async () => {
  const { root, run, put, receiver, start, stop } = await site()
  const file = join(root, 'token')
  writeFileSync(file, 'Authorization: Bearer hidden-token')
  expect(await run('bucket', 'notify', 'photos', receiver.url, '--authorization-file', file)).toMatchObject({
    code: 2,
  })
  writeFileSync(file, '\ufeffBearer hidden-token\r\n')
  await receiver.subscribe(run, '--authorization-file', file)
  await put('u/7/a b')
  await expect.poll(() => receiver.last?.headers.authorization).toBe('Bearer hidden-token')
  for (const words of [['audit'], ['status', '--json'], ['bucket', 'show', 'photos', '--json']])
    expect((await run(...words)).stdout).not.toContain('hidden-token')

  await stop()
  expect((await run('bucket', 'notify', 'photos', receiver.url)).stdout).toContain('no longer sent')
  await start()
  await put('dog')
  await expect.poll(() => receiver.changes.at(-1)).toBe('Put dog')
  expect(receiver.last?.headers.authorization).toBeUndefined()
})

test('the owner sees the events that are refused, and drops one of them', async () => {
  const { run, put, receiver, status } = await site()
  const notify = (...words: string[]) => run('bucket', 'notify', 'photos', ...words)
  const failed = async () =>
    (JSON.parse((await notify('--failed', '--json')).stdout) as { events: { id: string; key: string }[] })
      .events
  await receiver.subscribe(run)
  receiver.statusOf = (body) => (body.includes('photos/odd') ? 422 : 204)
  for (const name of ['odd-1', 'odd-2', 'cat']) await put(name)
  await expect.poll(failed).toHaveLength(2)
  expect((await notify('--failed')).stdout).toMatch(/photos\/odd-1 .*status 422/)
  const { id } = (await failed()).find(({ key }) => key === 'photos/odd-1')!
  expect(await notify('--drop', id, '--dry-run')).toMatchObject({ code: 0 })
  expect(await notify('--drop', id)).toMatchObject({ code: 0 })
  expect(await notify('--drop', id)).toMatchObject({ code: 1 })
  await expect.poll(() => receiver.notices).toEqual(['backpack:EventsDropped'])
  receiver.statusOf = () => 204
  await expect.poll(async () => (await status()).events[0].waiting).toBe(0)
  expect([receiver.changes, await failed()]).toEqual([['Put odd-2', 'Put cat'], []])
  expect((await run('audit')).stdout).toContain('event-dropped')
})
