// GET and POST /-/undelete/<name>: names, options, error responses, signatures.
import { macOfBody, Secret, signDaemonRequest } from '@backpack/protocol'
import { headerOf, requestOnce } from '@backpack/test-cluster/raw-http'
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { runDaemon } from '../../helpers/daemon.js'
import { get, request } from '../corpus-request.js'

interface Listed {
  readonly present?: string
  readonly versions: readonly {
    version: string
    sizeBytes: number
    deleted: boolean
    replacedAtMs?: number
  }[]
  readonly keepDeletedMs?: number
}

async function jsonOf<T = Record<string, unknown>>(response: Promise<Response>): Promise<T> {
  return (await (await response).json()) as T
}

test.each([
  { name: 'a.jpg', target: 'a.jpg' },
  { name: 'pets/../a ü.jpg?size=1&x', target: 'pets/..%2Fa%20%C3%BC.jpg?size=1&x' },
  { name: '/-/undelete/x', target: '/-/undelete/x' },
  { name: '%2F;a=b', target: '%252F;a=b' },
])('$name is a name like any other', async ({ name, target }) => {
  const { port, store } = await runDaemon()
  await store.put(name, Buffer.from('meow'), { contentType: 'image/jpeg' })
  await store.delete(name)
  const listed = JSON.parse((await requestOnce(port, get(`/-/undelete/${target}`))).body.toString()) as Listed
  expect(listed.versions).toMatchObject([{ sizeBytes: 4, deleted: true }])
  const reply = await requestOnce(port, request('POST', `/-/undelete/${target}`))
  expect([reply.status, headerOf(reply, 'Content-Type')]).toEqual([200, 'application/json; charset=utf-8'])
  expect(JSON.parse(reply.body.toString())).toMatchObject({ name, sizeBytes: 4, created: true })
  expect((await store.get(name))?.data.toString()).toBe('meow')
})

test('a version can be chosen, with conditions', async () => {
  const { url, store } = await runDaemon({ storeOptions: { keepDeletedMs: 3_600_000 } })
  for (const text of ['first', 'second', 'third']) await store.put('a', Buffer.from(text))
  const { versions, present, keepDeletedMs } = await jsonOf<Listed>(fetch(`${url}-/undelete/a`))
  expect([versions.length, versions[0]?.version, keepDeletedMs]).toEqual([3, present, 3_600_000])
  const post = (headers = {}) =>
    fetch(`${url}-/undelete/a`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ version: versions[2]?.version }),
    })
  expect((await post({ 'If-Match': '"another"' })).status).toBe(412)
  expect((await store.get('a'))?.data.toString()).toBe('third')
  expect((await post({ 'X-Backpack-Version': versions[1]!.version })).status).toBe(409)
  expect((await post()).status).toBe(200)
  expect((await store.get('a'))?.data.toString()).toBe('first')
})

describe('is refused:', () => {
  test.each([
    { target: 'never-there', status: 404, code: 'VERSION_GONE' },
    { target: '', status: 400, code: 'NAME_INVALID' },
    { target: '%ff', status: 400, code: 'NAME_INVALID' },
    { target: '-/stats', status: 400, code: 'NAME_RESERVED' },
    { target: 'x'.repeat(1_025), status: 414, code: 'NAME_TOO_LONG' },
    { target: 'a', body: '{"version":"1"}', status: 400, code: 'INVALID_OPTIONS' },
    { target: 'a', body: '{"verison":"0000000000000001"}', status: 400, code: 'INVALID_OPTIONS' },
    { target: 'a', headers: { 'X-Backpack-Version': 'x' }, status: 400, code: 'VERSION_INVALID' },
    { target: 'a', headers: { Origin: 'http://elsewhere.example' }, status: 403, code: 'ORIGIN_FOREIGN' },
  ])('$target $body $headers', async ({ target, body, headers, status, code }) => {
    const { url } = await runDaemon()
    const reply = await fetch(`${url}-/undelete/${target}`, {
      method: 'POST',
      ...(body !== undefined && { body }),
      ...(headers !== undefined && { headers }),
    })
    expect([reply.status, await reply.json()]).toEqual([status, expect.objectContaining({ code })])
  })
})

test('a slow response begins early, and carries an error in its body', async () => {
  const { url, store } = await runDaemon()
  await store.put('a', Buffer.from('meow'))
  await store.delete('a')
  const undelete = store.undelete.bind(store)
  let release: () => void = () => undefined
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  store.undelete = async (name, options) => {
    await released
    return undelete(name, options)
  }
  const post = (name: string) => fetch(`${url}-/undelete/${name}`, { method: 'POST' })
  const [found, missing] = await Promise.all([post('a'), post('b')])
  release()
  expect([found.status, missing.status]).toEqual([200, 200])
  const text = await found.text()
  expect(text).toMatch(/^\n+\{.*\}\n$/)
  expect(JSON.parse(text)).toMatchObject({ name: 'a', created: true })
  expect(await missing.json()).toMatchObject({ code: 'VERSION_GONE' })
})

test('with a cluster secret it requires a signature over the name, the version and the options', async () => {
  const clusterSecret = 'correct horse battery staple'
  const { url, store } = await runDaemon({ clusterSecret })
  await store.put('a', Buffer.from('first'))
  const { version: second } = await store.put('a', Buffer.from('second'))
  const secret = new Secret(clusterSecret)
  const newVersion = ((BigInt(Date.now() + 1_000) << 16n) | 5n).toString(16).padStart(16, '0')
  const send = async (method: string, { signed = '/-/undelete/a', versioned = true } = {}) => {
    const version = versioned ? newVersion : undefined
    const body = method === 'GET' ? undefined : Buffer.from('{}')
    const signature = signDaemonRequest(secret, {
      method,
      target: signed,
      sizeBytes: body?.length ?? 0,
      checksum: body && crc32(body).toString(16).padStart(8, '0'),
      seal: body && macOfBody(secret, body),
      version,
      contentType: undefined,
      storeUuid: store.uuid,
    })
    const headers = {
      'X-Backpack-Protocol': '2',
      'X-Backpack-Signature': signature,
      ...(version !== undefined && { 'X-Backpack-Version': version }),
    }
    const reply = await fetch(`${url}-/undelete/a`, { method, headers, ...(body && { body }) })
    return [reply.status, ((await reply.json()) as { code?: string }).code]
  }
  for (const method of ['GET', 'POST']) {
    expect(await jsonOf(fetch(`${url}-/undelete/a`, { method }))).toMatchObject({
      code: 'SIGNATURE_REQUIRED',
    })
    expect(await send(method, { signed: '/-/undelete/b' })).toEqual([403, 'SIGNATURE_INVALID'])
  }
  // Otherwise whoever has seen the request could undo later changes with it.
  expect(await send('POST', { versioned: false })).toEqual([400, 'VERSION_REQUIRED'])
  expect((await store.head('a'))?.version).toBe(second)
  expect(await send('GET')).toEqual([200, undefined])
  expect(await send('POST')).toEqual([200, undefined])
  expect(await send('POST')).toEqual([200, undefined])
  expect((await store.get('a'))?.data.toString()).toBe('first')
  await store.put('a', Buffer.from('third'))
  expect(await send('POST')).toEqual([409, 'VERSION_CONFLICT'])
})
