// @module-tag chromium
// What a browser does with an object whose address it opens.
import { openBrowser } from '@backpack/test-cluster/browser'
import { expect, test } from 'vitest'
import { smallS3 } from '../s3/small-s3.js'
import { prepare } from '../s3/signing.js'

/** Returns the bytes of a short WebM video. */
const record = `new Promise((resolve) => {
  const canvas = document.body.appendChild(document.createElement('canvas'))
  setInterval(() => canvas.getContext('2d').fillRect(Math.random() * 99, 0, 9, 9), 20)
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: 'video/webm;codecs=vp8' })
  const chunks = []
  recorder.ondataavailable = ({ data }) => {
    if (data.size > 0 && chunks.push(data) === 3) recorder.stop()
  }
  recorder.onstop = async () => resolve([...new Uint8Array(await new Blob(chunks).arrayBuffer())])
  recorder.start(50)
})`

async function openServer() {
  const { s3, port, ask } = await smallS3({ buckets: { photos: {} } })
  const page = await (await openBrowser()).newPage()
  page.setDefaultTimeout(120_000)
  let count = 0
  /** The addresses of an object in S3 and in the plain API, and a link that sets the type of another object. */
  async function addressesOf(type: string, body: Buffer): Promise<string[]> {
    const [name, headers] = [`${count++}`, { 'content-type': type }]
    await ask(`PUT /photos/${name}`, { body, headers })
    await ask(`PUT /photos/other-${name}`, { body, headers: { 'content-type': 'image/png' } })
    await fetch(`http://127.0.0.1:${port}/${name}`, { method: 'PUT', body, headers })
    const host = `127.0.0.1:${s3.port}`
    const typed = `/photos/other-${name}?response-content-type=${encodeURIComponent(type)}`
    const link = await prepare('GET', typed, { user: 'wendy', expiresIn: 600, headers: { host } })
    return [`${host}/photos/${name}`, `127.0.0.1:${port}/1:${name}`, host + link.target].map(
      (address) => `http://${address}`,
    )
  }
  return { page, addressesOf }
}

test('a recording plays, whatever the parameters of its type', async () => {
  const { page, addressesOf } = await openServer()
  const video = Buffer.from(await page.evaluate<number[]>(record))
  for (const type of [
    'video/webm;codecs=vp8,opus',
    'Video/WebM; codecs="vp8, opus"',
    // The player goes by the bytes.
    'application/ogg',
  ]) {
    for (const address of await addressesOf(type, video)) {
      await page.goto(address, { waitUntil: 'commit' })
      const isLoaded = () => page.evaluate("document.querySelector('video')?.readyState > 0")
      await expect.poll(isLoaded, { timeout: 60_000, message: `${type} at ${address}` }).toBe(true)
    }
  }
})

test('no spelling of a type lets a page run its script', async () => {
  const { page, addressesOf } = await openServer()
  const html = Buffer.from('<!doctype html><title>inert</title><script>document.title = "ran"</script>')
  for (const type of [
    'TEXT/HTML; a=image/png',
    'image/png, text/html',
    'image/png;a=b,c,text/html',
    'text/plain;a="\\", text/html',
    'text/plain;a=b,html',
  ]) {
    for (const address of await addressesOf(type, html)) {
      const download = page.waitForEvent('download').catch(() => undefined)
      const isShown = await page.goto(address).then(Boolean, () => false)
      if (isShown) expect.soft(await page.title(), `${type} at ${address}`).not.toBe('ran')
      else expect(await download).toBeDefined()
    }
  }
})
