// What a stranger gets from a bucket with public variants, on every listener, and what exiftool finds in it.
// @module-tag imagemagick
// @module-tag ffmpeg
import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Secret } from '@backpack/protocol'
import { silentLog } from '@backpack/system'
import { execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { implementedNames } from '../../../../src/api/common/image-parameters.js'
import { signLink } from '../../../../src/client/sign-link.js'
import { serveOnePort } from '../../../../../server/src/start/serve-one-port.js'
import { backpackCluster } from '../../../../../server/test/admin/backpack-cluster.js'
import { signLinkV2 } from '../../s3/forms.js'
import { prepare, type RequestToSign, tokenOf } from '../../s3/signing.js'
import { jpegOf, shown, takesAvif } from '../small-images.js'

const user = 'wendy'
const imageToken = 'the token of this site'
const takesSvg = { accept: 'image/webp,image/svg+xml,image/*,*/*;q=0.8' }
const host = 'backpack.test'
/** In the metadata of the SVG files and of every object. */
const place = 'Hidden-Valley'
const svgOf = (content: string) =>
  Buffer.from(
    '<svg xmlns="http://www.w3.org/2000/svg" width="80" height="40"><metadata>' +
      '<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">' +
      `<rdf:Description xmlns:exif="http://ns.adobe.com/exif/1.0/" exif:GPSLatitude="52,30N" exif:GPSAreaInformation="${place}"/>` +
      `</rdf:RDF></x:xmpmeta></metadata>${content}</svg>`,
  )
const fixture = (name: string) =>
  readFileSync(new URL(`../../../../../images/test/fixtures/pictures/${name}`, import.meta.url))
const originals = new Map([
  ...['gps.jpg', 'phone.heic', 'film.mov', 'old-thumbnail.jpg'].map((name) => [name, fixture(name)] as const),
  ['map.svg', svgOf('<rect width="80" height="40" fill="teal"/>')],
  [
    'html.svg',
    svgOf(
      '<foreignObject width="80" height="40"><p xmlns="http://www.w3.org/1999/xhtml">Hi</p></foreignObject>',
    ),
  ],
  ['broken.svg', svgOf(`<${place}>`)],
])

async function startServer(variants: string) {
  const [directory, folder] = [temporaryDirectory(), temporaryDirectory()]
  writeFileSync(join(folder, 'token'), imageToken)
  writeFileSync(join(folder, 'gateway.json'), JSON.stringify({ proxy: { address: '127.0.0.1:0' } }))
  const anywhere = { host: '127.0.0.1', port: 0 }
  const { coordinator, url, plainUrl, close } = await serveOnePort({
    ...{ ...anywhere, directory, plainPort: 0, log: silentLog, onFatal: () => undefined },
    store: { reserveBytes: 0 },
    s3Domains: ['s3.test'],
    access: {
      key: { accessKey: user, secretKey: new Secret(tokenOf(user)) },
      bucket: 'photos',
      publicRead: false,
    },
    images: {
      sizes: { thumb: 'w=20&h=20&fit=crop', large: 'w=70' },
      unresizable: 'original',
      tokenFile: join(folder, 'token'),
      limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 },
    },
  })
  onTestFinished(close)
  await coordinator.whenReady()
  const portOf = (address = '') => Number(new URL(address).port)
  const gateway = await coordinator.listenGateway({ configFile: join(folder, 'gateway.json') })
  const ports = {
    combined: portOf(url),
    images: (await coordinator.listenImages(anywhere)).port,
    s3: (await coordinator.listenS3(anywhere)).port,
    plain: portOf(plainUrl),
    gateway: portOf(gateway.url),
    store: portOf([...coordinator.snapshot.servers.values()][0]?.url),
  }
  const attempt = (words: string) => backpackCluster([...words.split(' '), '--file', directory])
  const run = async (words: string) => {
    const { code, stdout, stderr } = await attempt(words)
    expect(code, `${words}: ${stdout}${stderr}`).toBe(0)
    return stdout.trim()
  }
  const s3 = async (method: string, line: string, options: RequestToSign = { user }) => {
    const { target, headers, body } = await prepare(method, line, options)
    return send(ports.combined, method, target, { headers, ...(method === 'PUT' && { body }) })
  }
  const get = (target: string, port = ports.combined, headers: Record<string, string> = {}) =>
    send(port, 'GET', target, { headers: { host, ...headers } })
  const headers = { 'x-amz-meta-place': place, 'content-disposition': `inline; filename=${place}` }
  for (const [name, body] of originals)
    expect((await s3('PUT', `/photos/${name}`, { user, body, headers })).status).toBe(200)
  await s3('PUT', '/photos/cat.jpg', { user, body: await jpegOf(200, 100) })
  await run(`bucket variants photos ${variants}`)
  return { coordinator, ports, attempt, run, s3, get }
}

/** The names of the files in which exiftool finds a position or a thumbnail. */
async function withPosition(files: ReadonlyMap<string, Buffer>): Promise<string[]> {
  const cwd = temporaryDirectory()
  for (const [name, data] of files) writeFileSync(join(cwd, name), data)
  const tags = ['-*gps*', '-*location*', '-ThumbnailImage']
  const { stdout } = await promisify(execFile)('exiftool', ['-json', '-ee', ...tags, ...files.keys()], {
    cwd,
  })
  const found = JSON.parse(stdout) as { SourceFile: string }[]
  return found.filter((each) => Object.keys(each).length > 1).map(({ SourceFile }) => SourceFile)
}

test('a stranger gets only the listed variants, and no position, from any listener', async () => {
  const { coordinator, ports, run, s3, get } = await startServer(
    'thumb fm=jpg&q=90 --widths 40 --qualities 75 --ratios 2:1',
  )
  const leaking = ['gps.jpg', 'phone.heic', 'old-thumbnail.jpg', 'map.svg']
  expect(await withPosition(originals)).toEqual(expect.arrayContaining(leaking))
  const wanted = {
    'w=40': 'jpeg 40x20',
    'w=20&dpr=2&fm=webp&q=75': 'webp 40x20',
    'w=40&ar=2:1&fit=crop': 'jpeg 40x20',
    'size=thumb': 'jpeg 20x20',
    'h=20&w=20&fit=crop&fm=png': 'png 20x20',
    'q=90&fm=jpg': 'jpeg 200x100',
    'q=90&fm=png': '403 SIZE_REFUSED',
    'q=90&fm=jpg&auto=format': '403 SIZE_REFUSED',
    'size=large': '403 SIZE_REFUSED',
    'w=41': '403 SIZE_REFUSED',
    'w=40&q=76': '403 SIZE_REFUSED',
    'w=40&ar=1:1&fit=crop': '403 SIZE_REFUSED',
    'w=40&rect=0,0,40,20': '403 SIZE_REFUSED',
    'w=20&h=20&fit=crop&crop=focalpoint&fp-x=0.1&fp-z=9': '403 SIZE_REFUSED',
    'q=90&fm=jpg&rot=90': '403 SIZE_REFUSED',
    'w=': '403 ACCESS_DENIED',
  }
  for (const port of [ports.combined, ports.images])
    for (const [query, result] of Object.entries(wanted))
      expect(await shown(get(`/photos/cat.jpg?${query}`, port)), query).toBe(result)

  const { namespace } = coordinator.snapshot.buckets.get('photos')!
  const [shard] = coordinator.snapshot.shards.keys()
  const listed = ['?w=40', '?size=thumb', '?fm=jpg&q=90']
  const bodies = new Map<string, Buffer>()
  const inspect = ({ status, headers, body }: BufferedResponse, request: string, mayServe = false) => {
    expect(JSON.stringify(headers) + body.toString('latin1'), request).not.toContain(place)
    if (!mayServe) expect(status, request).toBeGreaterThanOrEqual(400)
    if (status >= 400) return
    expect(headers['content-type'], request).toMatch(/^image\/(?:jpeg|png|webp|avif)$/)
    if (body.length > 0) bodies.set(hash('md5', body), body)
  }
  for (const name of originals.keys()) {
    const stored = `-/b/${namespace}/${name}`
    const others = [`/${shard}:${stored}`, `/get/${shard}/${stored}`, `/${stored}`, `/get/photos/${name}`]
    const variant = `/-/sizes/1-40x0-max-0.plain/${stored}`
    for (const [listener, port] of Object.entries(ports)) {
      const mayServe = listener === 'combined' || listener === 'images'
      for (const target of [`/photos/${name}`, `/photos/${name}?w=`, variant, ...others])
        inspect(await get(target, port), `${listener} ${target}`)
      for (const query of listed)
        inspect(await get(`/photos/${name}${query}`, port), `${listener} ${name}${query}`, mayServe)
      if (!mayServe) continue
      for (const target of others) inspect(await get(`${target}?w=40`, port), `${listener} ${target}`)
      inspect(await get(`/${name}`, port, { host: 'photos.s3.test' }), `${listener} host of ${name}`)
      for (const headers of [takesAvif, takesSvg, { range: 'bytes=0-999' }])
        inspect(await get(`/photos/${name}?w=40`, port, headers), `${listener} ${name}`, true)
      inspect(await send(port, 'HEAD', `/photos/${name}?w=40`), `HEAD ${name}`, true)
      inspect(await send(port, 'HEAD', `/photos/${name}`), `HEAD ${name}`)
    }
  }
  for (const name of [
    ...implementedNames,
    'px',
    'W',
    'size',
    's',
    'dl',
    'v',
    'partNumber',
    'attributes',
    'tagging',
  ])
    for (const value of ['', '1']) inspect(await get(`/photos/gps.jpg?${name}=${value}`), `${name}=${value}`)
  expect(bodies.size).toBeGreaterThanOrEqual(9)
  expect(await withPosition(bodies)).toEqual([])

  // A key holder still gets the fallback, which no shared cache may store.
  const presigned = await prepare('GET', '/photos/broken.svg', { user, expiresIn: 600 })
  const fallback = await get(`${presigned.target}&w=40`)
  expect([fallback.body, fallback.headers['cache-control']]).toEqual([
    originals.get('broken.svg'),
    'private, no-store',
  ])
  expect(await shown(get('/photos/film.mov?w=40'))).toBe('415 IMAGE_UNSUPPORTED')
  expect((await get('/photos/cat.jpg?w=40')).headers['cache-control']).not.toContain('private')

  await s3('PUT', '/inbox', { user, headers: { 'x-amz-acl': 'public-read-write' } })
  expect((await s3('PUT', '/inbox/a', { body: 'a' })).status).toBe(200)
  for (const source of ['/photos/gps.jpg', '/photos/gps.jpg?w=40'])
    inspect(await s3('PUT', '/inbox/a', { headers: { 'x-amz-copy-source': source } }), `copy of ${source}`)

  const policy = await s3('PUT', '/photos?acl=', { user, headers: { 'x-amz-acl': 'public-read' } })
  expect([policy.status, String(policy.body)]).toEqual([
    400,
    expect.stringContaining('variants photos --off'),
  ])
  expect(await run('bucket show photos')).toContain('get variants (thumb, fm=jpg&q=90, widths 40')
  await run('bucket variants photos --widths 40 --prefix cat*')
  expect(await shown(get('/photos/cat.jpg?w=40'))).toBe('jpeg 40x20')
  expect(await shown(get('/photos/gps.jpg?w=40'))).toBe('403 ACCESS_DENIED')
})

test('a signed link opens exactly one variant', async () => {
  const { ports, attempt, run, get } = await startServer('--signed-only')
  const presign = async (target: string) => (await prepare('GET', target, { user, expiresIn: 600 })).target
  const expiresAtSeconds = Math.floor(Date.now() / 1000) + 600
  const withToken = (target: string) => `${target}&s=${hash('md5', imageToken + target)}`
  const gatewayLink = (path: string, query: Record<string, string>) =>
    signLink({ method: 'GET', path, query, user, expiresAtSeconds, token: tokenOf(user) })
  const signers = {
    s3: (path: string, query: string) => presign(`${path}?${query}`),
    gateway: (path: string, query: string) =>
      gatewayLink(path, Object.fromEntries(new URLSearchParams(query))),
    token: (path: string, query: string) => withToken(`${path}?${query}`),
  }
  for (const [kind, sign] of Object.entries(signers)) {
    const link = await sign('/photos/cat.jpg', 'w=30')
    const changed = [
      '',
      'w=31',
      'w=30&h=5',
      'w=60&w=30',
      'w=30&fm=png',
      'w=30&versionId=1',
      'w=30&w=%ff&tagging',
    ]
    const refused = [
      ...changed.map((query) => link.replace('w=30', query)),
      link.replace('cat.jpg', 'gps.jpg'),
      ...(await Promise.all(['wdith=30', 'size=huge'].map(async (query) => sign('/photos/gps.jpg', query)))),
      await sign('/photos/broken.svg', 'w=30'),
    ]
    for (const [listener, port] of Object.entries(ports)) {
      if (listener === 'combined' || listener === 'images')
        expect(await shown(get(link, port)), kind).toBe('jpeg 30x15')
      else expect((await get(link, port)).status, `${kind} ${listener}`).toBeGreaterThanOrEqual(400)
      for (const target of refused)
        expect((await get(target, port)).status, `${listener} ${target}`).toBeGreaterThanOrEqual(400)
    }
    for (const query of ['fit=crop', 'auto=compress', 'W=30'])
      for (const port of [ports.combined, ports.images, ports.s3])
        expect((await get(await sign('/photos/gps.jpg', query), port)).body, query).not.toEqual(
          originals.get('gps.jpg'),
        )
    const { headers } = await get(await sign('/photos/html.svg', 'w=30'), ports.combined, takesSvg)
    expect(headers['content-type'], kind).not.toContain('svg')
  }
  expect(await shown(get(withToken('/photos/cat.jpg?w=30&expires=1')))).toBe('403 ACCESS_DENIED')
  const inHost = (link: string) => shown(get(link, ports.combined, { host: 'photos.s3.test' }))
  expect(await inHost(withToken('/cat.jpg?w=30'))).toBe('403 ACCESS_DENIED')
  expect(await inHost(withToken('/photos/cat.jpg?w=30').slice('/photos'.length))).toBe('jpeg 30x15')

  const version2 = `/photos/cat.jpg?${signLinkV2('GET /photos/cat.jpg')}`
  expect((await get(version2)).status).toBe(200)
  expect(String((await get(`${version2}&w=30`)).body)).toContain('Version 4')
  const whole = await presign('/photos/gps.jpg')
  expect((await get(whole, ports.s3)).body).toEqual(originals.get('gps.jpg'))

  const command = `sign --bucket photos --name cat.jpg --variant thumb --user ${user} --expires 30d`
  expect(await shown(get(await run(command)))).toBe('jpeg 20x20')
  await run('bucket variants photos --off')
  expect(await shown(get(await run(command)))).toBe('jpeg 20x20')
  for (const sign of [signers.s3, signers.gateway]) {
    const link = await sign('/photos/cat.jpg', 'w=30')
    for (const port of [ports.combined, ports.images]) {
      expect(await shown(get(link, port))).toBe('jpeg 30x15')
      expect((await get(link.replace('w=30', 'w='), port)).status).toBe(403)
      expect((await get(await sign('/photos/gps.jpg', 'px=3'), port)).body).not.toEqual(
        originals.get('gps.jpg'),
      )
      for (const path of ['/photos/broken.svg', '/photos/html.svg'])
        expect(await shown(get(await sign(path, 'w=30'), port, takesSvg))).toBe('415 IMAGE_UNSUPPORTED')
    }
    expect((await get(link, ports.s3)).status).toBe(403)
  }
  for (const link of [whole, `/photos/gps.jpg?${signLinkV2('GET /photos/gps.jpg')}`])
    expect(await shown(get(`${link}&size=thumb`))).toBe('jpeg 20x20')
  for (const words of ['', ' 400', ' w=4&hh=3', ' --widths 0', ' --qualities 75 thumb', ' thumb --off'])
    expect((await attempt(`bucket variants photos${words}`)).code, words).toBe(2)
})

test('a poster is public only if the bucket says so, even if it is cached and its video claims to be a JPEG', async () => {
  const { run, s3, get } = await startServer('fm=json --widths 40 --ratios 1:1 --crops top')
  await s3('PUT', '/photos/film.jpg', {
    user,
    body: fixture('film.mov'),
    headers: { 'content-type': 'image/jpeg' },
  })
  const queries = ['w=40', 'fm=json']
  for (const query of queries) {
    expect((await s3('GET', `/photos/film.jpg?${query}`)).status).toBe(200)
    expect(String((await get(`/photos/film.jpg?${query}`)).body)).toContain('does not publish posters')
  }
  const square = '/photos/cat.jpg?w=40&ar=1:1&fit=crop&crop='
  expect([await shown(get(`${square}top`)), await shown(get(`${square}left`))]).toEqual([
    'jpeg 40x40',
    '403 SIZE_REFUSED',
  ])
  expect(await run('bucket variants photos fm=json --widths 40 --posters')).toContain('video posters')
  await expect.poll(async () => (await get('/photos/film.jpg?w=40')).status).toBe(200)
  const bodies = await Promise.all(
    queries.map(
      async (query, at) => [`poster-${at}`, (await get(`/photos/film.mov?${query}`)).body] as const,
    ),
  )
  expect(await withPosition(new Map(bodies))).toEqual([])
})

test('the dimensions of a private original need an entry of their own, or a signature', async () => {
  const { ports, attempt, run, get } = await startServer('thumb q=90 --widths 40')
  const link = await run(
    `sign --bucket photos --name cat.jpg --variant fm=json --user ${user} --expires 1h --base http://${host}`,
  )
  const signed = link.replace(`http://${host}`, '')
  for (const port of [ports.combined, ports.images]) {
    for (const query of ['fm=json', 'w=40&fm=json', 'q=90&fm=json'])
      expect(await shown(get(`/photos/cat.jpg?${query}`, port)), query).toBe('403 SIZE_REFUSED')
    const { body, headers } = await get(signed, port)
    expect(JSON.parse(String(body))).toMatchObject({ width: 200, height: 100 })
    expect(headers['cache-control']).toBe('private, no-store')
    expect((await get(signed.replace('fm=json', 'fm=png'), port)).status).toBe(403)
  }

  const { stdout, stderr } = await attempt('bucket variants photos fm=json')
  expect(stdout + stderr).not.toContain('full size')
  await expect.poll(async () => (await get('/photos/cat.jpg?fm=json')).status).toBe(200)
  for (const query of ['fm=png', 'auto=compress', 'w='])
    expect((await get(`/photos/cat.jpg?${query}`)).status, query).toBe(403)
  for (const name of originals.keys()) {
    const { status, headers, body } = await get(`/photos/${name}?fm=json`)
    expect(status, name).toBe(['film.mov', 'broken.svg'].includes(name) ? 415 : 200)
    expect(JSON.stringify(headers) + String(body), name).not.toContain(place)
  }
})
