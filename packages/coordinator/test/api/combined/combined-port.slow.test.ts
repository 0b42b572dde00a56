// One port for S3, resized images and status.
// @module-tag openssl
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { copyFileSync, symlinkSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import sharp from 'sharp'
import { describe, expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { jpegOf } from '../images/small-images.js'
import { signLinkV2 } from '../s3/forms.js'
import { downloadPolicy } from '../s3/public-access/policies.js'
import type { Prepared } from '../s3/signing.js'
import { anonymous, type Sent, smallS3 } from '../s3/small-s3.js'

const address = { host: '127.0.0.1', port: 0 }

describe('without TLS', () => {
  const shared = sharedFixture(async () => {
    const images = {
      sizes: { thumb: 'w=20' },
      limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 },
    }
    const buckets = { photos: { wendy: 2 }, public: { wendy: 2, '*': 1 } }
    const cluster = await smallS3({
      combined: true,
      lists: true,
      buckets,
      options: { images, s3Domains: ['s3.test'] },
    })
    const jpeg = await jpegOf(800, 600)
    for (const bucket of Object.keys(buckets))
      await cluster.ask(`PUT /${bucket}/cat.jpg`, { body: jpeg, headers: { 'content-type': 'image/jpeg' } })
    /** The width of the image, or the outcome of an error response. */
    const widthAt = async (target: string, sent?: Sent) => {
      const { outcome, body } = await cluster.ask(`GET ${target}`, sent)
      return outcome === '200' ? (await sharp(body).metadata()).width : outcome
    }
    return { ...cluster, jpeg, widthAt }
  })

  test('a link with Signature Version 2 opens the variants of the object that it reads, and no more', async () => {
    const { ask, widthAt } = await shared()
    const link = (signed: string, more = '') => `/photos/cat.jpg?${signLinkV2(signed)}&w=50${more}`
    const reading = 'GET /photos/cat.jpg'
    expect(await widthAt(link(reading), anonymous)).toBe(50)
    expect((await ask(`GET ${link(reading)}`, anonymous)).headers['cache-control']).toBe('private, no-store')
    for (const target of [
      link('GET /photos/dog.jpg'),
      link('HEAD /photos/cat.jpg'),
      link(`${reading}?acl`),
      link(`${reading}?partNumber=2`, '&partNumber=2'),
      link(reading, '&x-backpack-a=1'),
    ])
      expect(await widthAt(target, anonymous), target).toMatch(/^403/)
  })

  test('size parameters resize, also when added to a presigned link or signed into it', async () => {
    const { widthAt } = await shared()
    const tamper = (request: Prepared) => (request.target += '&w=200')
    expect(await widthAt('/public/cat.jpg?w=400', anonymous)).toBe(400)
    expect(await widthAt('/public/cat.jpg?max-w=70', anonymous)).toBe(70)
    const append = (request: Prepared) => (request.target += '&rect=0,0,60,60&sat=9&ixlib=js-3')
    expect(await widthAt('/photos/cat.jpg', { expiresIn: 60, tamper: append })).toBe(60)
    expect(await widthAt('/public/cat.jpg?size=thumb', anonymous)).toBe(20)
    expect(await widthAt('/photos/cat.jpg?w=300')).toBe(300)
    expect(await widthAt('/photos/cat.jpg', { expiresIn: 60, tamper })).toBe(200)
    expect(await widthAt('/photos/cat.jpg?w=100', { expiresIn: 60 })).toBe(100)
    expect(await widthAt('/cat.jpg', { expiresIn: 60, tamper, headers: { host: 'photos.localhost' } })).toBe(
      200,
    )
  })

  test('a variant requires read access to the original', async () => {
    const { widthAt } = await shared()
    expect(await widthAt('/photos/cat.jpg?w=400', anonymous)).toBe('403')
    expect(await widthAt('/photos/cat.jpg?w=400', { expiresIn: 60, token: 'another token' })).toBe('403')
    // With this host, the signature is for the key `photos/cat.jpg` of another bucket.
    expect(await widthAt('/photos/cat.jpg?w=400', { headers: { host: 'public.localhost' } })).toBe('404')
  })

  test('the combined port and the image port obey public prefixes and the host names of buckets', async () => {
    const { ask, widthAt, jpeg, coordinator, s3 } = await shared()
    const headers = { host: 'photos.s3.test' }
    await ask('PUT /photos/open/cat.jpg', { body: jpeg })
    for (const { port } of [s3, await coordinator.listenImages(address)]) {
      const anybody = { ...anonymous, port }
      await ask('PUT /photos?policy', { body: downloadPolicy('open/') })
      expect(await widthAt('/photos/open/cat.jpg?w=40', anybody)).toBe(40)
      expect(await widthAt('/open/cat.jpg?w=40', { ...anybody, headers })).toBe(40)
      expect((await ask('GET /photos/open/cat.jpg?w=40', anybody)).headers['cache-control']).toMatch(
        /max-age/,
      )
      expect(await widthAt('/photos/open/../cat.jpg?w=40', anybody)).toBe('404')
      for (const key of ['cat.jpg', 'missing'])
        expect(await widthAt(`/photos/${key}?w=40`, anybody)).toBe('403')
      await ask('DELETE /photos?policy')
      expect(await widthAt('/photos/open/cat.jpg?w=40', anybody)).toBe('403')
      expect(await widthAt('/cat.jpg?w=40', { port, headers, expiresIn: 60 })).toBe(40)
      expect(await widthAt('/public/cat.jpg?w=40', { port, headers })).toBe('404')
      expect(await widthAt('/-/live', { ...anybody, headers })).toMatch(/^403/)
    }
    await ask('DELETE /photos/open/cat.jpg')
  })

  test('all other requests are S3', async () => {
    const { ask, outcome, jpeg, coordinator } = await shared()
    const { headers, body } = await ask('GET /public/cat.jpg?v=1', anonymous)
    expect([body.equals(jpeg), 'x-amz-request-id' in headers]).toEqual([true, true])
    expect((await ask('GET /photos?w=400')).all('Key')).toEqual(['cat.jpg'])
    expect((await ask('GET /photos/cat.jpg?acl&w=400')).text).toContain('AccessControlPolicy')
    expect(await outcome('GET /public/cat.jpg?versionId=1&w=400', anonymous)).toMatch(/^40. \w+/)
    await coordinator.put('plain.jpg', jpeg)
    expect(await outcome('GET /1:plain.jpg?w=400', anonymous)).toBe('404 NoSuchBucket')
    expect(await outcome('GET /get/1/plain.jpg?w=400', anonymous)).toBe('404 NoSuchBucket')
    const inBucket = { headers: { host: 'public.localhost' } }
    expect(await outcome('PUT /-/ready', { ...inBucket, body: 'a file' })).toBe('200')
    expect((await ask('GET /-/ready', inBucket)).text).toBe('a file')
  })

  test('the separate S3 listener ignores size parameters', async () => {
    const { widthAt, coordinator } = await shared()
    const { port } = await coordinator.listenS3(address)
    expect(await widthAt('/photos/cat.jpg?w=400', { port })).toBe(800)
  })

  test('plain S3 requests take the fast path', async () => {
    const { s3 } = await shared()
    const parsed: unknown[] = []
    const note = (message: unknown) => {
      const { request } = message as { request: IncomingMessage }
      if (request.socket.localPort === s3.port) parsed.push(request.url)
    }
    subscribe('http.server.request.start', note)
    for (const target of ['public/cat.jpg', 'public/cat.jpg?v=2', '-/live'])
      await (await fetch(s3.url + target)).blob()
    unsubscribe('http.server.request.start', note)
    expect(parsed).toEqual(['/-/live'])
  })

  test('it serves the page, its data, and each coordinator and image metric once', async () => {
    const { ask, outcome, widthAt } = await shared()
    await widthAt('/photos/cat.jpg?w=50')
    const { text } = await ask('GET /-/metrics', anonymous)
    expect(text).toMatch(/^backpack_images_made_total [1-9]/m)
    expect(text).toMatch(/^backpack_coordinator_shards 1$/m)
    const types = text.match(/^# TYPE .*/gm) ?? []
    expect(new Set(types).size).toBe(types.length)
    expect((await ask('GET /-/ui', anonymous)).headers['content-type']).toContain('text/html')
    expect(JSON.parse((await ask('GET /-/cluster', anonymous)).text)).toMatchObject({ shards: [{ id: '1' }] })
    expect(await outcome('POST /-/queue/retry', anonymous)).toBe('404')
  })
})

describe('with TLS', () => {
  const nameAt = (url: string) =>
    new Promise((resolve, reject) => {
      get(`${url}-/live`, { rejectUnauthorized: false, agent: false }, (response) => {
        resolve((response.socket as TLSSocket).getPeerCertificate().subject.CN)
        response.resume()
      }).on('error', reject)
    })

  test('certificates reload when their files change and on reload(), and a bad one changes nothing', async () => {
    const errors: string[] = []
    const log = { info() {}, warn() {}, error: (_: object, message: string) => void errors.push(message) }
    const { coordinator } = await smallCluster({ nodesPerShard: [1], options: { log } })
    const [links, others] = [temporaryDirectory(), temporaryDirectory()]
    const files = makeCertificate(temporaryDirectory(), 'first')
    const tls = { certFile: join(links, 'cert.pem'), keyFile: join(links, 'key.pem') }
    symlinkSync(files.certFile, tls.certFile)
    symlinkSync(files.keyFile, tls.keyFile)
    const install = (name: string) => {
      const { certFile, keyFile } = makeCertificate(others, name)
      copyFileSync(certFile, files.certFile)
      copyFileSync(keyFile, files.keyFile)
    }
    const { url, reload } = await coordinator.listenCombined({ ...address, tls })
    expect([url.slice(0, 6), await nameAt(url)]).toEqual(['https:', 'first'])
    install('second')
    await expect.poll(() => nameAt(url)).toBe('second')
    install('third')
    await reload()
    expect(await nameAt(url)).toBe('third')
    execFileSync('openssl', ['genpkey', '-algorithm', 'ed25519', '-out', files.keyFile])
    await reload()
    expect(await nameAt(url)).toBe('third')
    expect(errors).toEqual([expect.stringContaining('was rejected')])
  })

  test('an unusable certificate is rejected at startup', async () => {
    const { coordinator } = await smallCluster({ nodesPerShard: [1] })
    const tls = makeCertificate(temporaryDirectory(), 'site')
    writeFileSync(tls.keyFile, 'no key')
    await expect(coordinator.listenCombined({ ...address, tls })).rejects.toMatchObject({
      code: 'INVALID_OPTIONS',
      message: expect.stringContaining(tls.keyFile) as string,
    })
  })
})
