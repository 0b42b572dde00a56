import { silentLog } from '@backpack/system'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import sharp from 'sharp'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startBackpack } from '../../src/index.js'
import { jpegOf } from '../../../coordinator/test/api/images/small-images.js'
import { s3Client } from './s3-client.js'
import { key, started } from './started.js'

const builtServer = new URL('../../../coordinator/dist/server.js', import.meta.url).href

test('without options it lists at once, and stores, resizes and deletes a photo', async () => {
  const { bucket, keys, status, request } = await started()
  expect(await keys(bucket)).toEqual([])
  expect(await status('PUT', `/${bucket}/cat.jpg`, await jpegOf(800, 600))).toBe(200)
  expect(await keys(bucket)).toEqual(['cat.jpg'])
  const resized = await request('GET', `/${bucket}/cat.jpg?w=400`)
  expect(await sharp(await resized.arrayBuffer()).metadata()).toMatchObject({ width: 400, height: 300 })
  expect(await status('DELETE', `/${bucket}/cat.jpg`)).toBe(204)
  expect(await keys(bucket)).toEqual([])
})

test('it calls its store directly', async () => {
  const requests: { target?: string; lane?: string }[] = []
  const debug = (fields: object) => void requests.push(fields)
  const log = { ...silentLog, debug, isLevelEnabled: () => true }
  const { bucket, keys, status, get } = await started({ log })
  requests.length = 0
  expect(await status('PUT', `/${bucket}/a`, 'meow')).toBe(200)
  expect([await get(`/${bucket}/a`), await keys(bucket)]).toEqual(['meow', ['a']])
  expect(await status('DELETE', `/${bucket}/a`)).toBe(204)
  expect(requests.length).toBeGreaterThan(3)
  expect(requests.filter(({ lane }) => lane !== 'direct')).toEqual([])
})

test('it rejects an image parameter that is not implemented, unless it is told to name it only', async () => {
  const outcomes = []
  for (const images of [undefined, { strict: false }]) {
    const { bucket, status, request } = await started({ images })
    await status('PUT', `/${bucket}/cat.jpg`, await jpegOf(80, 60))
    const response = await request('GET', `/${bucket}/cat.jpg?px=10`)
    outcomes.push([response.status, response.headers.get('x-backpack-ignored')])
  }
  expect(outcomes).toEqual([
    [400, null],
    [200, 'px'],
  ])
})

test.each([
  ['closes it', 'await backpack[Symbol.asyncDispose](); await backpack.close()'],
  ['exits without closing it', 'process.exit(0)'],
])('a program that %s ends, prints nothing and leaves no file', async (_what, ending) => {
  const temporary = temporaryDirectory()
  const program = `
    const backpack = await (await import('${builtServer}')).startBackpack()
    const { status } = await fetch(backpack.url + '/photos/a', { method: 'PUT', body: 'a' })
    if (status !== 200) process.exit(1)
    ${ending}`
  const options = { env: { ...process.env, TMPDIR: temporary }, timeout: 60_000 }
  const output = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], options)
  expect(output).toEqual({ stdout: '', stderr: '' })
  expect(readdirSync(temporary)).toEqual([])
})

test('with a key the bucket is private, and a given directory keeps its photos', async () => {
  const options = {
    directory: temporaryDirectory(),
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    bucket: 'uploads',
  }
  const first = await started(options)
  expect(await first.status('PUT', '/uploads/a', 'meow')).toBe(200)
  expect(await s3Client(first.url).get('/uploads/a')).toBe(403)
  await expect(startBackpack(options)).rejects.toThrow(`is in use by process ${process.pid}`)
  await first.close()
  expect(await (await started(options)).get('/uploads/a')).toBe('meow')
})

test('a start that fails leaves nothing behind', async () => {
  const temporary = temporaryDirectory()
  vi.stubEnv('TMPDIR', temporary)
  onTestFinished(() => void vi.unstubAllEnvs())
  const port = await listenOnFreePort(createServer())
  await expect(startBackpack({ port })).rejects.toMatchObject({ code: 'EADDRINUSE' })
  await expect(startBackpack({ host: '0.0.0.0' })).rejects.toMatchObject({ code: 'START_REFUSED' })
  await expect(startBackpack({ store: { scrubDays: -1 } })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  for (const options of [{ accessKey: 'app' }, { disks: [join(temporary, 'a')] }, { dir: 'data' } as object])
    await expect(startBackpack(options)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  expect(readdirSync(temporary)).toEqual([])
})

test('the bucket of a new server can be deleted at once', async () => {
  const { bucket, status } = await started()
  expect(await status('DELETE', `/${bucket}`)).toBe(204)
})
