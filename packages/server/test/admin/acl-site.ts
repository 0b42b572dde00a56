// A server whose bucket has object ACLs, with its application and a stranger.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import aws4 from 'aws4'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect } from 'vitest'
import type { BackpackOptions } from '../../src/index.js'
import { key, keyVariables, started, startedCommand } from '../start/started.js'

type Headers = Record<string, string>

export const open = { 'x-amz-acl': 'public-read' }
export const closed = { 'x-amz-acl': 'private' }
export const picture = await sharp({ create: { width: 8, height: 8, channels: 3, background: 'red' } })
  .png()
  .toBuffer()

export async function aclSite(...args: Parameters<typeof siteWithKey>) {
  const site = await siteWithKey(...args)
  await site.run('bucket', 'object-acls', 'photos')
  return site
}

/** Before the ACLs are on. With command-line `options`, the server is a process of its own. */
export async function siteWithKey(
  directory = join(temporaryDirectory(), 'data'),
  options?: string[] | BackpackOptions,
) {
  const server = await (Array.isArray(options)
    ? startedCommand([directory, ...options], keyVariables).then(({ url, stop }) => ({ url, close: stop }))
    : started({ ...options, directory, accessKey: key.accessKeyId, secretKey: key.secretAccessKey }))
  const env = { AWS_ACCESS_KEY_ID: key.accessKeyId, AWS_SECRET_ACCESS_KEY: key.secretAccessKey }
  const attempt = (...words: string[]) => runHosted('backpack', [...words, '--file', directory], { env })
  const run = async (...words: string[]) => {
    const { code, stdout, stderr } = await attempt(...words)
    expect(code, `${words.join(' ')}\n${stdout}${stderr}`).toBe(0)
    return stdout
  }
  const sign = (method: string, name: string, more: aws4.Request) =>
    aws4.sign(
      { method, path: `/photos/${name}`, host: new URL(server.url).host, service: 's3', ...more },
      key,
    )
  const send = async (method: string, name: string, headers: Headers = {}, body?: Buffer | string) => {
    const {
      Host: _,
      'Content-Length': __,
      ...signed
    } = sign(method, name, { headers: { ...headers }, ...(body && { body }) }).headers!
    const response = await fetch(`${server.url}/photos/${name}`, {
      method,
      headers: signed as Headers,
      body: body ?? null,
    })
    return {
      status: response.status,
      headers: response.headers,
      body: Buffer.from(await response.arrayBuffer()),
    }
  }
  const put = async (name: string, headers?: Headers, body: Buffer = picture) =>
    expect((await send('PUT', name, headers, body)).status).toBe(200)
  const putInParts = async (name: string, headers?: Headers, body: Buffer = picture) => {
    const [, id] = /<UploadId>(.*?)</.exec(String((await send('POST', `${name}?uploads`, headers)).body))!
    const part = await send('PUT', `${name}?uploadId=${id}&partNumber=1`, {}, body)
    const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${part.headers.get('etag')}</ETag></Part></CompleteMultipartUpload>`
    expect((await send('POST', `${name}?uploadId=${id}`, {}, list)).status).toBe(200)
  }
  /** Each request has a connection of its own, so that it may reach any worker. */
  const visit = async (name: string, headers: Headers = {}, method = 'GET') => {
    const response = await fetch(`${server.url}/photos/${name}`, {
      method,
      headers: { ...headers, connection: 'close' },
    })
    const text = (await response.text()).replace(/<Resource>.*<\/RequestId>/, '')
    return { status: response.status, text, caching: response.headers.get('cache-control') }
  }
  const publicAmong = async (...names: string[]) => {
    const visits = await Promise.all(names.map((name) => visit(name)))
    return names.filter((_, at) => visits[at]!.status !== 403)
  }
  return { directory, server, attempt, run, sign, send, put, putInParts, visit, publicAmong }
}

export const adopt = ['bucket', 'object-acls', 'photos', '--keep-public']

export async function publicSite() {
  const site = await siteWithKey()
  await site.run('bucket', 'allow', 'photos', '*')
  return site
}
