// Large bodies pass through reused memory. No client may get or store bytes of another one, however slowly it reads.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { describe, expect, test } from 'vitest'
import { bytesOf, prepare } from './signing.js'
import { replacing, type Sent, smallS3 } from './small-s3.js'

const forms: Sent[] = [{}, { expiresIn: 60 }, { framing: 'signed with trailer' }, { framing: 'unsigned' }]

describe.each([true, false])('with fastLane %s', (fastLane) => {
  test('concurrent uploads are stored unchanged', async () => {
    const limits = { quickBodyMs: 600_000 }
    const { ask, outcome } = await smallS3({ fastLane, limits, nodesPerShard: [2] })
    const uploads = [1_500_000, 400_000, 1_400_000].map((sizeBytes) =>
      forms.map((form, at) => ({ ...form, key: `${sizeBytes}-${at}`, body: randomBytes(sizeBytes) })),
    )
    for (const round of uploads) {
      const responses = await Promise.all(round.map((each) => ask(`PUT /photos/${each.key}`, each)))
      expect(responses.map(({ headers }) => headers['etag'])).toEqual(
        round.map(({ body }) => `"${hash('md5', body)}"`),
      )
    }
    for (const { key, body } of uploads.flat())
      expect((await ask(`GET /photos/${key}`)).body.equals(body), key).toBe(true)
    const damaged = { body: `${'-'.repeat(1_500_000)}meow`, tamper: replacing('meow', 'woof') }
    expect(await outcome('PUT /photos/damaged', damaged)).toBe('400 XAmzContentSHA256Mismatch')
    expect(await outcome('GET /photos/damaged')).toBe('404 NoSuchKey')
  })

  test('a client that pauses gets its own bytes, while others download and disconnect', async () => {
    const { ask, s3 } = await smallS3({ fastLane })
    // More than the kernel buffers.
    const [slow, quick] = [randomBytes(12_000_000), randomBytes(2_000_000)]
    await ask('PUT /photos/slow', { body: slow, expiresIn: 60 })
    await ask('PUT /photos/quick', { body: quick, expiresIn: 60 })
    const begin = async () => {
      const client = await RawConnection.open(s3.port)
      client.write(bytesOf(await prepare('GET', '/photos/slow', { user: 'wendy' })))
      await once(client.socket, 'data')
      client.socket.pause()
      return client
    }
    const [staying, leaving] = [await begin(), await begin()]
    for (let round = 0; round < 6; round++) {
      if (round === 3) leaving.close()
      for (const { body } of await Promise.all([ask('GET /photos/quick'), ask('GET /photos/quick')]))
        expect(body.equals(quick)).toBe(true)
    }
    staying.socket.resume()
    expect((await staying.read())?.body.equals(slow)).toBe(true)
    staying.write(bytesOf(await prepare('GET', '/photos/quick', { user: 'wendy' })))
    expect((await staying.read())?.body.equals(quick)).toBe(true)
  })
})
