// Calls the guide's modules without the compiler and the server of Next.js, so app/page.jsx is not run.
import { GetObjectCommand } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { getImageProps } from 'next/image.js'
import assert from 'node:assert/strict'
import { POST } from '../app/api/uploads/route.js'
import { bannerOf } from '../app/banner.js'
import { upload } from '../app/upload.js'
import config from '../next.config.mjs'
import { s3 } from '../s3.mjs'
import { assertStored, assertWidth, photo } from './photos.mjs'

const realFetch = fetch
globalThis.fetch = (url, options) =>
  url === '/api/uploads' ? POST(new Request(`http://localhost${url}`, options)) : realFetch(url, options)

const publicUrl = await upload(new File([photo], 'cat.jpg', { type: 'image/jpeg' }))
const Key = publicUrl.split('/').at(-1)
assert.equal((await assertStored(Key, photo)).ContentType, 'image/jpeg')

await assert.rejects(upload({ size: 20_000_001 }), /Upload failed/)
await assert.rejects(upload(new File(['<html>'], 'page.jpg', { type: 'image/jpeg' })), /Upload failed/)
const forTenBytes = await (await fetch('/api/uploads', { method: 'POST', body: '{"size":10}' })).text()
assert.equal((await fetch(forTenBytes, { method: 'PUT', body: 'eleven more' })).status, 403)

const { default: loader } = await import(`../${config.images.loaderFile}`)
for (const src of [publicUrl, await getSignedUrl(s3, new GetObjectCommand({ Bucket: 'photos', Key }))]) {
  // These two widths are in the default configuration of Next.js.
  const { props } = getImageProps({ src, loader, width: 128, height: 96, alt: '' })
  const [single, double] = props.srcSet.split(', ').map((candidate) => candidate.split(' ')[0])
  await assertWidth(single, 128)
  await assertWidth(double, 256)
  await assertWidth(bannerOf(src), 300)
}
