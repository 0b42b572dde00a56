// Shutdown on SIGTERM: requests in flight finish, idle connections are closed, nothing new is accepted.
import { isListening } from '@backpack/test-cluster/is-listening'
import { describe, expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { headerOf, RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { chunkBytes } from '../../src/engine/volume/needle-format.js'
import { httpPaths, runDaemon } from '../helpers/daemon.js'
import { get, largeBytes, patternBytes, request } from './corpus-request.js'

describe.each(httpPaths)('through the $httpPath', ({ fastLane }) => {
  test('an upload and a download in flight are finished, then their connections closed', async () => {
    const { port, store, drain } = await runDaemon({ fastLane })
    const data = patternBytes(14_000_000)
    await store.put('large', data)
    const download = await RawConnection.open(port)
    download.socket.pause()
    download.write(get('/large'))
    const upload = await RawConnection.open(port)
    const body = patternBytes(largeBytes)
    upload.write(request('PUT', '/new', `Content-Length: ${largeBytes}`))
    upload.write(body.subarray(0, 1000))
    // An upload to a file holds two chunks, and a download that waits for its client holds one.
    const bothBytes = 3 * chunkBytes
    await until(async () => (await store.stats()).bodyMemoryBytes >= bothBytes, 'both are under way')

    let drained = false
    const draining = drain().then(() => {
      drained = true
    })
    await until(async () => !(await isListening(port)), 'new connections are refused')
    expect(drained).toBe(false)
    upload.write(body.subarray(1000))
    expect((await upload.read())?.status).toBe(201)
    download.socket.resume()
    expect((await download.read())?.body.equals(data)).toBe(true)
    await Promise.all([upload.ended(), download.ended(), draining])
    expect((await store.get('new'))?.data.equals(body)).toBe(true)
  })

  test('idle connections are closed at once, used or not, though their clients keep their side open', async () => {
    const { port, store, drain } = await runDaemon({
      fastLane,
      limits: { drainMs: 3_600_000, headersMs: 3_600_000 },
    })
    await store.put('plain', Buffer.from('hello'))
    const unused = await RawConnection.open(port)
    const used = await RawConnection.open(port)
    used.write(get('/plain'))
    expect((await used.read())?.status).toBe(200)
    const handedOver = await RawConnection.open(port)
    handedOver.write(get('/plain', 'X-Frob: 1'))
    expect((await handedOver.read())?.status).toBe(200)
    await drain()
    await Promise.all([unused.ended(), used.ended(), handedOver.ended()])
  })

  test('a request pipelined after an upload during a drain is told that the daemon is not ready', async () => {
    const { port, drain } = await runDaemon({ fastLane })
    expect((await requestOnce(port, get('/-/ready'))).body.toString()).toBe('{"ready":true}')
    const connection = await RawConnection.open(port)
    connection.write(request('PUT', '/new', 'Content-Length: 4', 'Expect: 100-continue'))
    expect((await connection.read())?.status).toBe(100)
    const draining = drain()
    connection.write(`data${get('/-/ready')}`)
    expect((await connection.read())?.status).toBe(201)
    const response = await connection.read()
    expect(response?.status).toBe(503)
    expect(response?.body.toString()).toBe('{"ready":false}')
    expect(headerOf(response!, 'Retry-After')).toBe('1')
    expect(headerOf(response!, 'Connection')).toBe('close')
    await draining
  })

  test('requests that do not finish in time are aborted', async () => {
    const { port, store, drain } = await runDaemon({ fastLane, limits: { drainMs: 100 } })
    const upload = await RawConnection.open(port)
    upload.write(request('PUT', '/never', 'Content-Length: 1000'))
    await until(async () => (await store.stats()).bodyMemoryBytes > 0, 'the upload is under way')
    await drain()
    await upload.ended()
    await until(async () => (await store.stats()).bodyMemoryBytes === 0, 'its memory is free')
    expect(await store.get('never')).toBeUndefined()
  })
})
