// Each kind of request. `id` is new for each call, so that whatever is kept by name grows.
import type { Versions } from '@backpack/console'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { routes } from '../../../../coordinator/src/console/index.js'
import { behaviours } from './peers.js'
import { daemons, largeBody, type Site } from './site.js'

export type Work = (site: Site, id: number) => Promise<unknown>

const photo = { body: tinyPhoto }
const anonymous = { signature: 'none' } as const
const tagging = '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>'
const documents = {
  tagging,
  cors: '<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>',
  lifecycle:
    '<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>old/</Prefix></Filter><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>',
  policy: JSON.stringify({
    Version: '2012-10-17',
    Statement: [
      { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::settings/*' },
    ],
  }),
}
const documentOf = (body: string) => ({ body, headers: { 'Content-MD5': hash('md5', body, 'base64') } })

export const requests: Record<string, Work> = {
  async objects(site, id) {
    const path = `/photos/object-${id}`
    const { headers } = await site.request(`PUT ${path}`, photo)
    await site.request(`PUT ${path}`, { ...photo, headers: { 'If-Match': headers.etag! } })
    await site.request(`GET ${path}`, anonymous)
    await site.request(`GET ${path}`, { signature: 'query' })
    await site.request(`GET ${path}`, { headers: { Range: 'bytes=1-5' } })
    await site.request(`HEAD ${path}`, { headers: { 'If-None-Match': headers.etag! }, status: 304 })
    await site.request(`GET ${path}?attributes`, { headers: { 'x-amz-object-attributes': 'ETag' } })
    await site.request(`PUT ${path}?tagging`, documentOf(tagging))
    for (const method of ['GET', 'DELETE']) await site.request(`${method} ${path}?tagging`)
    await site.request(`PUT ${path}-copy`, { headers: { 'x-amz-copy-source': path } })
    await site.request(`PUT ${path}`, { body: largeBody.subarray(0, 70_000) })
    await site.request(`DELETE ${path}`)
    await site.request(
      'POST /photos?delete',
      documentOf(`<Delete><Object><Key>object-${id}-copy</Key></Object></Delete>`),
    )
  },

  async multipart(site, id) {
    const path = `/photos/parts-${id}`
    const begin = async () =>
      `${path}?uploadId=${/<UploadId>([^<]+)/.exec((await site.request(`POST ${path}?uploads`)).text)![1]}`
    const [completed, aborted] = [await begin(), await begin()]
    const { etag } = (await site.request(`PUT ${completed}&partNumber=1`, photo)).headers
    await site.request(`PUT ${aborted}&partNumber=1`, { headers: { 'x-amz-copy-source': '/photos/cat.png' } })
    for (const method of ['GET', 'DELETE']) await site.request(`${method} ${aborted}`)
    const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
    await site.request(`POST ${completed}`, { body })
    for (const method of ['GET', 'DELETE']) await site.request(`${method} ${path}`)
  },

  async listings(site) {
    for (const query of [
      'list-type=2&max-keys=3',
      'versions&max-keys=3',
      'uploads',
      'scan&prefix=cat',
      'location',
      'versioning',
      'acl',
      'policyStatus',
    ])
      await site.request(`GET /photos?${query}`)
    await site.request('GET /')
  },

  async refusals(site, id) {
    await site.request(`GET /photos/missing-${id}`, { status: 404 })
    await site.request(`GET /missing-${id}/cat.png`, { status: 404 })
    await site.request(`PUT /photos/refused-${id}`, { ...photo, ...anonymous, status: 403 })
    await site.request(`PUT /photos/refused-${id}`, { ...documentOf('other bytes'), ...photo, status: 400 })
    await site.request('PUT /photos/cat.png', { ...photo, headers: { 'If-None-Match': '*' }, status: 412 })
    const preflight = { Origin: `https://${id}.example`, 'Access-Control-Request-Method': 'PUT' }
    await site.request('OPTIONS /photos/cat.png', { ...anonymous, headers: preflight, status: 'any' })
    const part = '--b\r\nContent-Disposition: form-data; name='
    const body = `${part}"key"\r\n\r\n${id}\r\n${part}"file"; filename="a"\r\n\r\nphoto\r\n--b--\r\n`
    const headers = { 'Content-Type': 'multipart/form-data; boundary=b' }
    await site.request('POST /photos', { ...anonymous, body, headers, status: 403 })
  },

  async images(site, id) {
    await site.request(`PUT /photos/image-${id}.png`, photo)
    for (const to of ['main', 'main', 'images'] as const)
      await site.request(`GET /photos/image-${id}.png?w=4`, { ...anonymous, to })
    await site.request('GET /photos/large?w=4', { ...anonymous, status: 'any' })
    await site.request(`DELETE /photos/image-${id}.png`)
  },

  async plainAndGateway(site, id) {
    await site.request(`PUT /plain-${id}`, { ...photo, to: 'plain' })
    for (const method of ['GET', 'DELETE']) await site.request(`${method} /1:plain-${id}`, { to: 'plain' })
    await site.request(`POST /upload/1/gateway-${id}`, { ...photo, to: 'gateway' })
    for (const route of ['GET /get', 'GET /lookup', 'POST /delete'])
      await site.request(`${route}/1/gateway-${id}`, { to: 'gateway' })
  },

  async monitoring(site) {
    for (const page of ['live', 'ready', 'metrics']) await site.request(`GET /-/${page}`)
    await site.request('HEAD /-/ui', anonymous)
    for (const path of ['/stats', '/-/cluster']) await site.request(`GET ${path}`, { to: 'plain' })
  },

  async consolePages(site) {
    for (const route of routes.keys())
      if (route.startsWith('GET')) await site.request(`GET /-/ui/${route.slice(4)}?bucket=photos&key=cat.png`)
    const selection = JSON.stringify({ folder: '', keys: ['cat.png'], prefixes: [] })
    const body = new URLSearchParams({ selection }).toString()
    await site.request(`POST /-/ui/archive?bucket=photos&sha256=${hash('sha256', selection)}`, {
      body,
      signature: 'query',
    })
  },

  async clientsThatHangUp(site, id) {
    const targets = [
      ['main', `/photos/cut-${id}`, '/photos/large'],
      ['plain', `/cut-${id}`, '/1:large'],
      ['gateway', `/upload/1/cut-${id}`, '/get/1/large'],
    ] as const
    for (const [to, upload, download] of targets) {
      const hangUp = (when: 'sent' | 'responded', bytes: string) =>
        new Promise((resolve) => {
          const socket = site.connect(to).on('close', resolve)
          socket.on('data', () => socket.destroy()).write(bytes, () => when === 'sent' && socket.destroy())
        })
      const read = site.rawHead(`GET ${download}`, { to, ...anonymous })
      await hangUp('sent', read.slice(0, 20))
      await hangUp('sent', read)
      await hangUp('responded', read.repeat(2))
      await hangUp('responded', 'no request\r\n\r\n')
      await hangUp('sent', site.rawHead(`PUT ${upload}`, { to, body: largeBody }) + '\0'.repeat(100_000))
    }
  },

  async events(site, id) {
    for (const behaviour of behaviours) await causeEvent(site, 'notified', `${behaviour}-${id}`)
  },

  alerts: (site) => Promise.all(behaviours.map(() => site.request('POST /-/alerts/test', { to: 'plain' }))),

  origin: (site, id) =>
    Promise.all(
      behaviours.map((how) =>
        site.request(`GET /moving/${how}-${id}`, { status: how === 'accepts' ? 200 : 'any' }),
      ),
    ),
}

export const history: Work = async (site, id) => {
  const prefix = `history-${id}/`
  const name = `${prefix}a.png`
  await site.request(`PUT /photos/${name}`, { ...photo, headers: { 'If-None-Match': '*' } })
  await site.call('POST move', { moves: [{ key: name, to: `${prefix}b.png` }] })
  await site.call('POST trash', { prefix })
  await site.call('POST latest', {})
  const { current, earlier } = await site.call<Versions>('POST versions', { name })
  const { version, replacedAtMs } = earlier[0]!
  await site.call('POST preview', { name, version, replacedAtMs })
  await site.call('POST restore-version', { name, version, replacedAtMs, current })
  const toMs = Date.now()
  await site.call('POST delete', { keys: [name, `${prefix}b.png`] })
  await site.call('POST restore', { selection: { folder: prefix, keys: [name], prefixes: [] }, fromMs: 0 })
  await site.call('POST rewind-time', {})
  for (const route of ['POST rewind-plan', 'POST rewind']) await site.call(route, { prefix, toMs })
}

export const acls: Work = async (site, id) => {
  const key = `acl-${id}`
  await site.request(`PUT /acls/${key}`, photo)
  await site.call('POST acl', { objects: [{ key }], isPublic: true }, { bucket: 'acls' })
  await site.request(`PUT /acls/${key}?acl`, { headers: { 'x-amz-acl': 'private' } })
}

/** Each change rewrites the configuration, and waits until the server follows it. */
export const configuration: Record<string, Work> = {
  async bucketsAndKeys(site, id) {
    const [bucket, accessKey] = [`bucket-${id}`, `key-${id}`]
    await site.request(`PUT /${bucket}`)
    await site.request(`HEAD /${bucket}`)
    await site.call('POST keys', { accessKey, buckets: [bucket], readOnly: true, admin: false })
    await site.call('POST grant', { accessKey, access: 'write' }, { bucket })
    await site.call('POST revoke', { accessKey })
    await site.request(`DELETE /${bucket}`)
  },

  async generation(site) {
    const request = { prefix: 'cat.png', variants: ['w=8'] }
    await site.call('POST generation-plan', request)
    await site.call('POST generation', { ...request, objects: 1 })
    await site.call('POST generation-cancel', {})
  },

  async settings(site) {
    for (const [name, document] of Object.entries(documents)) {
      await site.request(`PUT /settings?${name}`, documentOf(document))
      for (const method of ['GET', 'DELETE']) await site.request(`${method} /settings?${name}`)
    }
    await site.request('GET /settings?publicAccessBlock', { status: 404 })
    await site.request('DELETE /settings?publicAccessBlock')
    await site.call('POST setting', { form: 'md5' }, { bucket: 'settings', name: 'etags' })
  },
}

export const background = {
  async jobs(site: Site) {
    for (const names of (await site.order<string[]>(daemons, 'jobs')).values())
      for (const name of names) site.operationsUsed.add(`job ${name}`)
  },

  async backup(site: Site) {
    const [wasMade] = (await site.order<boolean>(/^server/, 'backup')).values()
    if (wasMade !== true) throw new Error('No backup has begun')
  },
}

export const heartbeat: Work = async (site) => {
  const before = site.peers.turns.heartbeat
  await site.order(/^server/, 'jobs', 'heartbeat')
  if (site.peers.turns.heartbeat === before) throw new Error('The heartbeat was withheld')
}

export const commands: Record<string, Work> = {
  async eventTargets(site, id) {
    await site.server.run('bucket', 'notify', 'targets', `${site.peers.url}/events`)
    await causeEvent(site, 'targets', `accepts-${id}`)
    await until(() => site.peers.awaitedEvents.size === 0, 'the event is delivered')
    await site.server.run('bucket', 'notify', 'targets', '--off')
  },

  async erasure(site, id) {
    await site.request(`PUT /targets/users/${id}/a.png`, photo)
    await site.request(`POST /targets/users/${id}/?erase`, { key: site.eraser })
  },

  async compaction(site, id) {
    for (const name of ['kept', 'emptied']) await site.request(`PUT /targets/${name}-${id}`, photo)
    await site.request(`DELETE /targets/emptied-${id}`)
    await site.server.run('trash', 'empty', 'targets', '--yes')
  },
}

export async function causeEvent(site: Site, bucket: string, name: string): Promise<void> {
  site.peers.awaitedEvents.add(name)
  await site.request(`PUT /${bucket}/${name}`, photo).catch((error: unknown) => {
    site.peers.awaitedEvents.delete(name)
    throw error
  })
}
