// Images are the same on the fast path as through node:http. send() closes its connection, so the other tests use only the latter.
import { Secret } from '@backpack/protocol'
import { silentLog } from '@backpack/system'
import { send, type RequestOptions } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ImageService } from '../../../../src/api/images/serve/image-service.js'
import { signLink } from '../../../../src/client/sign-link.js'
import { serveOnePort } from '../../../../../server/src/start/serve-one-port.js'
import { backpackCluster } from '../../../../../server/test/admin/backpack-cluster.js'
import { prepare, type RequestToSign, tokenOf } from '../../s3/signing.js'
import { jpegOf, takesWebp } from '../small-images.js'

const user = 'wendy'
const origin = 'https://site.example'
const cors = `<CORSConfiguration><CORSRule><AllowedOrigin>${origin}</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>`

async function startServer() {
  const directory = temporaryDirectory()
  const anywhere = { host: '127.0.0.1', port: 0 }
  const key = { accessKey: user, secretKey: new Secret(tokenOf(user)) }
  const { coordinator, url, close } = await serveOnePort({
    ...{ ...anywhere, directory, log: silentLog, onFatal: () => undefined },
    store: { reserveBytes: 0 },
    access: { key, bucket: 'photos', publicRead: false },
    images: {
      sizes: { thumb: 'w=20' },
      limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 },
    },
  })
  onTestFinished(close)
  await coordinator.whenReady()
  const ports = {
    combined: Number(new URL(url).port),
    images: (await coordinator.listenImages(anywhere)).port,
  }
  const put = async (line: string, content: Buffer | string) => {
    const { target, headers, body } = await prepare('PUT', line, { user, body: content })
    expect((await send(ports.combined, 'PUT', target, { headers, body })).status).toBe(200)
  }
  await put('/photos/cat.jpg', await jpegOf(200, 100))
  await put('/photos/large.bin', Buffer.alloc(3_000_000, 'large'))
  await put('/photos?cors', cors)
  const { code } = await backpackCluster(['bucket', 'variants', 'photos', 'thumb', '--file', directory])
  expect(code).toBe(0)
  return ports
}

test('the image port and the combined port respond alike on both paths', async () => {
  const ports = await startServer()
  const throughHttp = vi.spyOn(ImageService.prototype, 'serve')
  onTestFinished(() => throughHttp.mockRestore())
  const thumb = '/photos/cat.jpg?size=thumb'
  const expiresAtSeconds = Math.floor(Date.now() / 1000) + 3_600
  const link = { method: 'GET', path: '/photos/cat.jpg', user, token: tokenOf(user), expiresAtSeconds }

  for (const port of Object.values(ports)) {
    const compare = async (status: number, line: string, options: RequestOptions = {}) => {
      const [method = '', target = ''] = line.split(' ')
      const ask = async (connection: string) => {
        const sent = { ...options, headers: { ...options.headers, connection } }
        const response = await send(port, method, target, sent)
        const varying = { date: '', connection: '', 'keep-alive': '', 'x-backpack-size': '' }
        const body = response.body.toString('latin1')
        return { status: response.status, headers: { ...response.headers, ...varying }, body }
      }
      const slow = await ask('close')
      throughHttp.mockClear()
      expect(await ask('keep-alive'), line).toEqual(slow)
      expect(throughHttp, line).not.toHaveBeenCalled()
      expect(slow.status, line).toBe(status)
      return slow.headers
    }
    const compareSigned = async (status: number, path: string, signing: RequestToSign = {}) => {
      const { target, headers } = await prepare('GET', path, { user, ...signing })
      await compare(status, `GET ${target}`, { headers })
    }

    const { etag = '' } = await compare(200, `GET ${thumb}`)
    await compare(200, `HEAD ${thumb}`)
    await compare(200, `GET ${thumb}`, { headers: takesWebp })
    await compare(304, `GET ${thumb}`, { headers: { 'if-none-match': etag } })
    await compare(412, `GET ${thumb}`, { headers: { 'if-match': '"other"' } })
    const shared = await compare(200, `GET ${thumb}`, { headers: { origin } })
    expect(shared['access-control-allow-origin']).toBe(origin)
    await compare(404, 'GET /photos/none.jpg?size=thumb')
    await compare(404, 'HEAD /photos/none.jpg?size=thumb')
    await compare(403, 'GET /photos/cat.jpg?w=30')
    await compare(403, 'GET /photos/cat.jpg?fit=crop')
    await compare(200, `GET ${signLink(link)}&w=30`)
    await compare(403, `GET ${signLink({ ...link, token: 'wrong' })}&w=30`)
    await compare(403, `GET ${signLink(link)}&w=30`, { headers: { 'x-ell-expires': '1' } })
    await compareSigned(200, '/photos/cat.jpg?w=30')
    await compareSigned(200, '/photos/cat.jpg?w=30', { expiresIn: 600 })
    await compareSigned(403, '/photos/cat.jpg?w=30', { token: 'wrong' })
    await compare(400, `GET ${thumb}`, { body: 'photo' })
    if (port === ports.combined) continue
    const original = `GET ${signLink({ ...link, path: '/photos/large.bin' })}`
    await compare(403, 'GET /photos/large.bin')
    await compare(200, original)
    await compare(206, original, { headers: { range: 'bytes=5-9' } })
    await compare(206, original, { headers: { range: 'bytes=5-' } })
    await compare(416, original, { headers: { range: 'bytes=3000000-' } })
  }
})
