// What the trials share. They run in a folder that has the files of docs/applications/s3-clients.md above it.
import { DeleteObjectCommand, GetObjectCommand, ListObjectsV2Command } from '@aws-sdk/client-s3'
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { Agent, createServer } from 'node:http'
import { s3 } from '../s3.mjs'

const jpegOf = (sizeBytes) => randomBytes(sizeBytes).fill('ffd8ffe0', 0, 4, 'hex')

/** A real JPEG, 900 pixels wide. */
export const photo = readFileSync('cat.jpg')
export const small = jpegOf(100_000)
/** More than one part of 5 MiB. */
export const large = jpegOf(8_000_000)

export async function assertStored(Key, bytes) {
  const found = await s3.send(new GetObjectCommand({ Bucket: 'photos', Key }))
  assert.ok(bytes.equals(await found.Body.transformToByteArray()), `${Key} has other bytes`)
  return found
}

export async function assertAnswer(answer, status, bytes) {
  assert.equal(answer.status, status)
  assert.ok(bytes.equals(Buffer.from(await answer.arrayBuffer())), 'The answer has other bytes')
}

/** Downloads the image as a PNG, whose header contains the width. */
export async function assertWidth(url, width) {
  const response = await fetch(`${url}&fm=png`)
  assert.equal(response.status, 200)
  assert.equal(Buffer.from(await response.arrayBuffer()).readUInt32BE(16), width)
}

export async function assertEmpty() {
  assert.equal((await s3.send(new ListObjectsV2Command({ Bucket: 'photos' }))).KeyCount, 0)
}

export async function emptyBucket() {
  const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket: 'photos' }))
  for (const { Key } of Contents) await s3.send(new DeleteObjectCommand({ Bucket: 'photos', Key }))
  await assertEmpty()
}

/** Like a wildcard DNS record: every host name is this machine. */
export function localAgent() {
  const lookup = (_host, { all }, done) =>
    all ? done(null, [{ address: '127.0.0.1', family: 4 }]) : done(null, '127.0.0.1', 4)
  return new Agent({ lookup })
}

/** Calls `work` with the address of a server that has this handler. */
export async function withServer(handler, work) {
  const server = createServer(handler).listen(0, '127.0.0.1')
  await once(server, 'listening')
  await work(`http://127.0.0.1:${server.address().port}`)
  server.close().closeAllConnections()
}
