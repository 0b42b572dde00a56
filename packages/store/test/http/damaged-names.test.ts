// Everybody may see a store's status. The names of its damaged photos are only for those who may list names.
import { Secret, signDaemonRequest } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { runDaemon, type RunOptions, type RunningDaemon } from '../helpers/daemon.js'
import { flipBit, volumePath } from '../helpers/volume-on-disk.js'
import { get } from './corpus-request.js'

const clusterSecret = 'the secret of this cluster'
const target = '/-/stats'

/** A store with one damaged photo, which a read has found. */
async function damagedStore(options: RunOptions): Promise<RunningDaemon> {
  const daemon = await runDaemon({ ...options, storeOptions: { scrubDays: 30 } })
  const { location } = await daemon.store.put('private.jpg', Buffer.from('hello'))
  flipBit(volumePath(daemon.path), location.offsetBytes + location.lengthBytes - 8, 1)
  await expect(daemon.store.get('private.jpg')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  return daemon
}

async function statsOf({ port }: RunningDaemon, ...headers: string[]): Promise<Record<string, unknown>> {
  const response = await requestOnce(port, get(target, ...headers))
  expect(response.status).toBe(200)
  return JSON.parse(response.body.toString()) as Record<string, unknown>
}

function signature(secret: string): string {
  const request = { method: 'GET', target, sizeBytes: 0 }
  const nothing = { checksum: undefined, version: undefined, contentType: undefined }
  return `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(new Secret(secret), { ...request, ...nothing }, Date.now())}`
}

test('an open store shows their names', async () => {
  const daemon = await damagedStore({})
  expect(await statsOf(daemon)).toMatchObject({
    damagedBlobs: { count: 1, names: ['private.jpg'] },
    scrub: { damagedNeedles: 0 },
  })
})

test('a store with a cluster secret shows their names to holders of the secret', async () => {
  const daemon = await damagedStore({ clusterSecret })
  expect((await statsOf(daemon)).damagedBlobs).toEqual({ count: 1 })
  expect((await statsOf(daemon, signature('another secret here'))).damagedBlobs).toEqual({ count: 1 })
  expect((await statsOf(daemon, signature(clusterSecret))).damagedBlobs).toEqual({
    count: 1,
    names: ['private.jpg'],
  })
  const metrics = (await requestOnce(daemon.port, get('/-/metrics'))).body.toString()
  expect(metrics).toMatch(/^backpack_damaged_blobs 1$/m)
  expect(metrics).toMatch(/^backpack_scrub_progress_ratio [01]/m)
  expect(metrics).toMatch(/^backpack_live_bytes \d+$/m)
  expect(metrics).not.toContain('private.jpg')
})

test('a store that serves only links shows no names', async () => {
  const daemon = await damagedStore({ redirectToken: 'the token of redirects', refuseUnsignedReads: true })
  expect((await statsOf(daemon)).damagedBlobs).toEqual({ count: 1 })
})
