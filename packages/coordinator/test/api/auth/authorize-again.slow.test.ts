// A coordinator that has missed a change of access, as after a pause, learns of it from a store in the middle of a request.
import { createKey } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { heldCluster } from '../../core/consistency/held-cluster.js'

test.each(['GET a', 'HEAD a', 'GET missing', 'GET', 'DELETE a?uploadId=ID', 'DELETE a', 'PUT a'])(
  '%s is refused, and changes nothing',
  async (line) => {
    const { tree, open } = await heldCluster({ 1: ['11'] })
    const [current, paused] = [await open(), await open()]
    expect(await paused.status('PUT a', {}, 'old')).toBe(200)
    const { uploadId } = await current.coordinator.bucket('photos').uploads.begin('a', {})
    paused.link.set('late')
    await createKey(tree, {
      accessKey: 'app',
      secretKey: new Secret('the secret of the app'),
      buckets: ['photos'],
    })
    await expect.poll(() => current.status('GET a')).toBe(403)
    const photos = current.coordinator.bucket('photos')
    await photos.put('a', Buffer.from('new'))
    const before = await photos.head('a')

    expect(
      await paused.status(line.replace('ID', uploadId), {}, line.startsWith('PUT') ? 'late' : undefined),
    ).toBe(403)
    expect(await photos.head('a')).toEqual(before)
  },
)
