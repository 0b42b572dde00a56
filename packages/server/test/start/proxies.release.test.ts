// @module-tag caddy
// @module-tag chromium
// @module-tag nginx
// @module-tag openssl
// @module-tag rclone
// `backpack start` behind the configurations of docs/server/proxy.md, and behind the ones that people write without it.
import { openBrowser } from '@backpack/test-cluster/browser'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import sharp from 'sharp'
import { describe, expect, onTestFinished, test } from 'vitest'
import { jpegOf } from '../../../coordinator/test/api/images/small-images.js'
import { picture } from '../../../images/test/fixtures/altered-pictures.js'
import { heicGrid } from '../../../images/test/fixtures/heic-files.js'
import { answerNotice, loseResponses, photo } from '../../../coordinator/test/console/console-page.js'
import { prepare, type RequestToSign } from '../../../coordinator/test/api/s3/signing.js'
import { key, keyVariables, startedCommand } from './started.js'

const guide = readFileSync(new URL('../../../../docs/server/proxy.md', import.meta.url), 'utf8')
const blockOf = (language: string) => new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, 'm').exec(guide)![1]!
const anonymous = { user: undefined }

const startServer = (env: Record<string, string> = keyVariables, ...args: string[]) =>
  startedCommand([temporaryDirectory(), ...args], env)

async function startNginx(configure: (port: number) => string): Promise<number> {
  const nginx = await NginxProcess.start(({ port }) => {
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (each) => `${each}_temp_path ${each};`,
    )
    return `pid nginx.pid; error_log error.log; events {} http { access_log off; ${paths.join(' ')}\n${configure(port)} }`
  })
  onTestFinished(() => nginx.close())
  return nginx.port
}

/** nginx with nothing but `proxy_pass` and the given directives. */
async function plainNginx(upstream: string, directives = ''): Promise<string> {
  const port = await startNginx(
    (at) => `server { listen 127.0.0.1:${at}; location / { proxy_pass ${upstream}; ${directives} } }`,
  )
  return `http://localhost:${port}`
}

/** Each resolves with the address that clients use. */
const guides = {
  async nginx(upstream: string): Promise<string> {
    const { certFile, keyFile } = makeCertificate(temporaryDirectory(), 'proxy')
    const port = await startNginx((at) =>
      blockOf('nginx')
        .replace('127.0.0.1:12002', new URL(upstream).host)
        .replace('listen 443', `listen 127.0.0.1:${at}`)
        .replace('/etc/ssl/photos.crt', certFile)
        .replace('/etc/ssl/photos.key', keyFile),
    )
    return `https://localhost:${port}`
  },
  async Caddy(upstream: string): Promise<string> {
    const [directory, port] = [temporaryDirectory(), await freePort()]
    const { certFile, keyFile } = makeCertificate(directory, 'proxy')
    const site = blockOf('caddyfile')
      .replace('photos.example.com {', `localhost:${port} {\nbind 127.0.0.1\ntls ${certFile} ${keyFile}`)
      .replace('127.0.0.1:12002', new URL(upstream).host)
    expect(Number(/keepalive (\d+)s/.exec(site)?.[1])).toBeLessThan(72)
    // freePort() holds the UDP port, which HTTP/3 would need.
    const options = 'admin off\nauto_https disable_redirects\nservers {\nprotocols h1 h2\n}'
    writeFileSync(join(directory, 'Caddyfile'), `{\n${options}\n}\n${site}`)
    const env = { ...process.env, HOME: directory, XDG_CONFIG_HOME: directory, XDG_DATA_HOME: directory }
    const caddy = new ServerProcess('caddy', ['run'], { cwd: directory, env })
    onTestFinished(() => caddy.stop())
    await caddy.printed(/serving initial configuration/)
    return `https://localhost:${port}`
  },
}

/** Signs with the server's key unless `user` is given, and sends the target unchanged. */
function clientOf(origin: string) {
  const { host, port, protocol } = new URL(origin)
  return async (line: string, sent: RequestToSign = {}, unsigned: Record<string, string> = {}) => {
    const [method = '', target = ''] = line.split(' ')
    const signer = { user: key.accessKeyId, token: key.secretAccessKey }
    const request = await prepare(method, target, { ...signer, ...sent, headers: { host, ...sent.headers } })
    const options = {
      ...{ host: '127.0.0.1', port, method, path: request.target, agent: false, maxHeaderSize: 65_536 },
      ...{ headers: { ...request.headers, ...unsigned }, servername: 'localhost', rejectUnauthorized: false },
    }
    const outgoing = (protocol === 'https:' ? https : http).request(options).end(request.body)
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage]
    const body = await buffer(response)
    const field = (name: string) => new RegExp(`<${name}>([^<]*)`).exec(body.toString())?.[1] ?? ''
    return { status: response.statusCode, headers: response.headers, body, text: body.toString(), field }
  }
}

/** Copies a file up, lists it and reads it back. */
async function tryRclone(endpoint: string): Promise<void> {
  const cwd = temporaryDirectory()
  writeFileSync(join(cwd, 'a.txt'), 'hello')
  const env = {
    ...{ PATH: process.env['PATH'], HOME: cwd, RCLONE_S3_PROVIDER: 'Other', RCLONE_S3_ENDPOINT: endpoint },
    ...{ RCLONE_S3_ACCESS_KEY_ID: key.accessKeyId, RCLONE_S3_SECRET_ACCESS_KEY: key.secretAccessKey },
    RCLONE_NO_CHECK_CERTIFICATE: 'true',
  }
  const script =
    'rclone copy a.txt :s3:photos/rclone && rclone lsf :s3:photos/rclone && rclone cat :s3:photos/rclone/a.txt'
  expect(await runProgram('sh', ['-c', script], { cwd, env })).toMatchObject({
    exitCode: 0,
    stdout: 'a.txt\nhello',
  })
}

async function openConsoleAt(origin: string, fragment = '') {
  const page = await (await (await openBrowser()).newContext({ ignoreHTTPSErrors: true })).newPage()
  page.setDefaultTimeout(120_000)
  await page.goto(`${origin}/-/ui${fragment}`)
  return page
}

async function signInAt(origin: string, fragment = '') {
  const page = await openConsoleAt(origin, fragment)
  await page.getByLabel('Access key').fill(key.accessKeyId)
  await page.getByLabel('Secret key').fill(key.secretAccessKey)
  await page.keyboard.press('Enter')
  return page
}

test.each(['nginx', 'Caddy'] as const)("everything works through the guide's %s", async (proxy) => {
  const origin = await guides[proxy]((await startServer()).url)
  const ask = clientOf(origin)
  const odd = '/photos/a//b/../c%20d%2Be'
  const headers = {
    'content-encoding': 'gzip',
    'x-amz-meta-my_name.x': 'a',
    'x-amz-meta-long': 'b'.repeat(1_900),
  }
  expect((await ask(`PUT ${odd}`, { body: gzipSync('meow'), headers })).status).toBe(200)
  expect(await ask(`GET ${odd}`)).toMatchObject({ body: gzipSync('meow'), headers })

  const uploadId = (await ask('POST /photos/large?uploads')).field('UploadId')
  const body = randomBytes(6 * 2 ** 20)
  const part = await ask(`PUT /photos/large?partNumber=1&uploadId=${uploadId}`, {
    body,
    headers: { expect: '100-continue' },
  })
  const parts = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${part.headers.etag}</ETag></Part></CompleteMultipartUpload>`
  const completed = await ask(`POST /photos/large?uploadId=${uploadId}`, { body: parts })
  expect(completed.field('Location')).toBe(`${origin}/photos/large`)
  expect((await ask('GET /photos/large')).body.equals(body)).toBe(true)

  expect((await ask('PUT /photos/cat.jpg', { body: await photo(), expiresIn: 600 })).status).toBe(200)
  const variant = await ask('GET /photos/cat.jpg?w=400', { expiresIn: 600 })
  expect((await sharp(variant.body).metadata()).width).toBe(400)
  expect((await ask('GET /photos/cat.jpg', anonymous)).status).toBe(403)
  await tryRclone(origin)

  const page = await signInAt(origin, '#bucket=photos')
  await page.getByTitle('cat.jpg').locator('img.loaded').waitFor()
})

test.each(['nginx', 'Caddy'] as const)(
  "behind the guide's %s, the console signs in over HTTPS, uploads, and learns the outcome of a lost response",
  async (proxy) => {
    const origin = await guides[proxy]((await startServer()).url)
    const page = await signInAt(origin, '#bucket=photos')
    const file = { name: 'cat.jpg', mimeType: 'image/jpeg', buffer: await photo() }
    await page.locator('input[type=file]').first().setInputFiles(file)
    await page.getByTitle('cat.jpg').locator('img.loaded').waitFor()
    await page.reload()
    await page.getByRole('searchbox').fill(`${origin}/photos/cat.jpg?w=400`)
    await loseResponses(page, 'delete')
    for (const name of ['cat.jpg', 'Delete this object?'])
      await page.getByRole('dialog', { name }).getByRole('button', { name: 'Delete' }).click()
    await answerNotice(page, 'Deleted 1 object.', 'Undo')
    await page.getByTitle('cat.jpg').locator('img.loaded').waitFor()
  },
)

test.for([
  ['nginx', '1'],
  ['Caddy', '2'],
] as const)(
  "a page of new photos has no broken picture behind the guide's %s, with --workers %s",
  { timeout: 600_000 },
  async ([proxy, workers]) => {
    const { url, signed } = await startServer(keyVariables, '--public-read', '--workers', workers)
    const origin = await guides[proxy](url)
    const heic = heicGrid({ width: 1_200, height: 900, tiles: [picture('display-p3.heic')] })
    const page = await (await (await openBrowser()).newContext({ ignoreHTTPSErrors: true })).newPage()
    await page.goto(`${origin}/-/live`)
    expect(await page.evaluate("performance.getEntriesByType('navigation')[0].nextHopProtocol")).toBe('h2')
    for (const [kind, count, body] of [
      ['jpg', 500, await jpegOf(1_600, 1_200)],
      ['heic', 60, heic],
    ] as const) {
      const paths = Array.from({ length: count }, (_, at) => `/photos/${at}.${kind}`)
      for (const path of paths) expect(await signed.status('PUT', path, body)).toBe(200)
      await page.setContent(paths.map((path) => `<img src="${origin}${path}?w=300">`).join(''), {
        timeout: 300_000,
      })
      const widths = await page.evaluate<number[]>('[...document.images].map((image) => image.naturalWidth)')
      expect(widths).toEqual(paths.map(() => 300))
    }
  },
)

describe("behind nginx's default proxy_pass", () => {
  const newKey = JSON.stringify({ accessKey: 'x', buckets: ['photos'], readOnly: false, admin: true })

  test('only the printed code creates the first key, and the log names who did it', async () => {
    const { url, message, command } = await startServer({})
    const ask = clientOf(await plainNginx(url))
    const create = (headers: Record<string, string>) =>
      ask('POST /-/ui/keys', { ...anonymous, body: newKey, headers })
    expect(await create({ host: 'localhost' })).toMatchObject({
      status: 403,
      text: expect.stringContaining('setup code') as string,
    })
    const code = /Setup code.*: (\S+)/.exec(message)![1]!
    const { status, text } = await create({ 'x-backpack-setup-code': code })
    expect(status).toBe(200)
    const [line = ''] = await command.printed(/^.*key created in the console.*$/m)
    expect(JSON.parse(line)).toMatchObject({ accessKey: 'x', admin: true, actor: null, address: '127.0.0.1' })
    expect([
      line.includes(code),
      line.includes((JSON.parse(text) as { secretKey: string }).secretKey),
    ]).toEqual([false, false])
  })

  test('every signature error names the Host that arrived, and the console blames the proxy', async () => {
    const { url } = await startServer()
    const origin = await plainNginx(url)
    const ask = clientOf(origin)
    for (const [line, sent] of [
      ['GET /photos/cat.jpg', {}],
      ['GET /photos/cat.jpg', { expiresIn: 600 }],
      ['GET /photos/cat.jpg?w=400', { expiresIn: 600 }],
      ['GET /-/ui/session', {}],
    ] as const)
      expect(await ask(line, sent)).toMatchObject({
        status: 403,
        text: expect.stringContaining(`with Host ${new URL(url).host}`) as string,
      })
    const page = await signInAt(origin)
    await page
      .getByRole('alert')
      .getByText(`A proxy changes the Host header from ${new URL(origin).host}`)
      .waitFor()
  })
})

test('rclone works although the proxy replaces Accept-Encoding', async () => {
  const directives = 'proxy_set_header Host $http_host; proxy_set_header Accept-Encoding "gzip, br";'
  await tryRclone(await plainNginx((await startServer()).url, directives))
})

test('with TLS of its own, the server hands out https addresses', async () => {
  const { certFile, keyFile } = makeCertificate(temporaryDirectory(), 'server')
  const { url } = await startServer({}, '--tls-cert', certFile, '--tls-key', keyFile)
  const fields = new FormData()
  fields.append('key', 'a')
  fields.append('file', new Blob(['meow']))
  const form = new Response(fields)
  const headers = { 'content-type': form.headers.get('content-type')! }
  const response = await clientOf(url)('POST /photos', { ...anonymous, headers, body: await form.text() })
  expect(response.headers.location).toBe(`${url}/photos/a`)
})
