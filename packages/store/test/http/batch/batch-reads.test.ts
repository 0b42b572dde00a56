// Many photos in one response: the result for each name, verified and in volume order.
import { type BatchRecord, encodeBatch, isIntact, readBatch, type ReceivedRecord } from '@backpack/protocol'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import fs from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { describe, expect, onTestFinished, test } from 'vitest'
import { httpPaths, runDaemon, type RunningDaemon, type RunOptions } from '../../helpers/daemon.js'

const version = 0x0196_f0a1_b2c3_0001n

async function send(
  { port }: RunningDaemon,
  wanted: readonly BatchRecord[],
  target = '/-/blobs/read',
): Promise<ReceivedRecord[]> {
  const { bytes } = encodeBatch(wanted)
  const head = `POST ${target} HTTP/1.1\r\nHost: a\r\nContent-Length: ${bytes.length}\r\n\r\n`
  const { status, body } = await requestOnce(port, Buffer.concat([Buffer.from(head), bytes]))
  const batch = readBatch(body)
  if (status !== 200 || typeof batch === 'string') throw new Error(`${status} ${body.toString()}`)
  expect(batch.records.every(isIntact)).toBe(true)
  return batch.records
}

describe.each(httpPaths)('$httpPath', ({ fastLane }) => {
  const run = (options: RunOptions = {}) => runDaemon({ fastLane, ...options })

  test('each name gets the same result as when it is requested alone', async () => {
    const daemon = await run()
    const { store } = daemon
    const headers = { 'cache-control': 'max-age=5' }
    const expiresAtMs = 4_000_000_000_000
    await store.put('a', Buffer.from('of a'), { version, contentType: 'image/png', headers, expiresAtMs })
    await store.put('b', Buffer.from('of b'), { version })
    await store.put('large', Buffer.alloc(1024 * 1024 + 1), { version })
    await store.put('deleted', Buffer.from('x'), { version })
    await store.delete('deleted', { version: version + 1n })
    await store.put('ended', Buffer.from('x'), { version, expiresAtMs: 1_000 })
    const names = ['missing', 'b', 'a', 'deleted', 'ended', 'large', 'b', 'a', '\u0001']
    const wanted = names.map((name, place) => (place === 6 ? { name, version: version + 1n } : { name }))
    const response = await send(daemon, wanted)
    const said = response.map(({ place, status, version: has, expirySeconds }) => [
      place,
      status,
      has,
      expirySeconds,
    ])
    expect(said.sort(([a], [b]) => Number(a) - Number(b))).toEqual([
      [0, 404, 0n, 0],
      [1, 200, version, 0],
      [2, 200, version, 4_000_000_000],
      [3, 410, version + 1n, 0],
      [4, 410, version, 1],
      [5, 413, version, 0],
      [6, 412, version, 0],
      [7, 200, version, 4_000_000_000],
      [8, 400, 0n, 0],
    ])
    expect(response.find(({ place }) => place === 2)).toMatchObject({
      contentType: 'image/png',
      metadata: Buffer.from('cache-control: max-age=5\r\n'),
      data: Buffer.from('of a'),
    })
  })

  test('each name reports its metadata, without the photo data', async () => {
    const daemon = await run()
    const { store } = daemon
    const about = { contentType: 'image/png', headers: { 'cache-control': 'max-age=5' } }
    await store.put('a', Buffer.from('of a'), { version, ...about, expiresAtMs: 4_000_000_000_000 })
    await store.put('large', Buffer.alloc(1024 * 1024 + 1), { version })
    await store.put('deleted', Buffer.from('x'), { version })
    await store.delete('deleted', { version: version + 1n })
    await store.put('ended', Buffer.from('x'), { version, expiresAtMs: 1_000 })
    const names = ['missing', 'a', 'large', 'deleted', 'ended', '\u0001']
    const response = await send(
      daemon,
      names.map((name) => ({ name })),
      '/-/blobs/head',
    )
    expect(
      response.map(({ place, status, version: has, expirySeconds }) => [place, status, has, expirySeconds]),
    ).toEqual([
      [0, 404, 0n, 0],
      [1, 200, version, 4_000_000_000],
      [2, 200, version, 0],
      [3, 410, version + 1n, 0],
      [4, 410, version, 1],
      [5, 400, 0n, 0],
    ])
    expect(response[1]).toMatchObject({
      contentType: 'image/png',
      metadata: Buffer.from('cache-control: max-age=5\r\n'),
      data: Buffer.from(`{"sizeBytes":4,"checksum":"${crc32('of a').toString(16).padStart(8, '0')}"}`),
    })
    expect(JSON.parse(response[2]!.data.toString())).toMatchObject({ sizeBytes: 1024 * 1024 + 1 })
  })

  test('a response stays unchanged until its client has read it', async () => {
    const daemon = await run()
    const names = Array.from({ length: 400 }, (_, at) => `n${at}`)
    await Promise.all(names.map((name) => daemon.store.put(name, Buffer.alloc(20_000, name), { version })))
    const parts = [0, 100, 200, 300].map((at) => names.slice(at, at + 90).map((name) => ({ name })))
    const { bytes } = encodeBatch(parts[0]!)
    const slow = connect({ port: daemon.port, host: '127.0.0.1' })
    onTestFinished(() => void slow.destroy())
    slow.pause()
    const request = `POST /-/blobs/read HTTP/1.1\r\nHost: a\r\nContent-Length: ${bytes.length}\r\n\r\n`
    // The kernel has room for the first ones.
    for (let responded = 90; responded <= 270; responded += 90) {
      slow.write(Buffer.concat([Buffer.from(request), bytes]))
      await until(async () => (await daemon.store.stats()).gets.count >= responded, 'the photos were read')
    }
    for (let round = 0; round < 2; round++)
      await Promise.all(parts.slice(1).map((wanted) => send(daemon, wanted)))
    const connection = new RawConnection(slow)
    slow.resume()
    for (let response = 0; response < 3; response++) {
      const batch = readBatch((await connection.read())?.body ?? Buffer.alloc(0))
      if (typeof batch === 'string') throw new Error(batch)
      expect(batch.records.filter(isIntact)).toHaveLength(90)
    }
  })

  test('a large response has a subset of the photos, in volume order', async () => {
    const daemon = await run()
    const names = Array.from({ length: 60 }, (_, at) => `n${at}`)
    for (const name of names) await daemon.store.put(name, Buffer.alloc(100_000, name), { version })
    let left = [...names].reverse()
    const came: string[] = []
    while (left.length > 0) {
      const response = await send(
        daemon,
        left.map((name) => ({ name })),
      )
      expect(response.length).toBeGreaterThan(0)
      expect(response.length).toBeLessThan(25)
      for (const { place, data } of response) {
        const name = left[place]!
        expect(data.equals(Buffer.alloc(100_000, name))).toBe(true)
        came.push(name)
      }
      left = left.filter((name) => !came.includes(name))
    }
    expect(came).toEqual(names)
    await expect.poll(async () => (await daemon.store.stats()).bodyMemoryBytes).toBe(0)
  })

  test('a damaged photo is reported, and the others are returned', async () => {
    const daemon = await run()
    for (const name of ['a', 'b', 'c']) await daemon.store.put(name, Buffer.from(`of ${name}`), { version })
    const volume = join(daemon.path, 'volumes', '00000001.volume')
    const bytes = fs.readFileSync(volume)
    const file = fs.openSync(volume, 'r+')
    fs.writeSync(file, 'x', bytes.indexOf('of b'))
    fs.closeSync(file)
    const response = await send(
      daemon,
      ['a', 'b', 'c'].map((name) => ({ name })),
    )
    expect(response.map(({ place, status }) => [place, status])).toEqual([
      [0, 200],
      [1, 500],
      [2, 200],
    ])
    expect(response[1]?.data.toString()).toContain('BLOB_DAMAGED')
  })

  test('reads without a signature or a link fail where unsigned reads are refused', async () => {
    const secrets = [
      { redirectToken: 'a token of the gateway' },
      { clusterSecret: 'the secret of this cluster' },
    ]
    for (const options of secrets) {
      const daemon = await run({ ...options, refuseUnsignedReads: true })
      await daemon.store.put('a', Buffer.from('x'), { version })
      await expect(send(daemon, [{ name: 'a' }])).rejects.toThrow('SIGNATURE_REQUIRED')
    }
  })
})
