import { createKey } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { tokenOf } from '../api/s3/signing.js'
import { smallS3 } from '../api/s3/small-s3.js'

test('a value of the wrong shape is a client error in every field of every setting', async () => {
  const { ask, tree, coordinator } = await smallS3({ combined: true })
  await createKey(tree, {
    accessKey: 'root',
    secretKey: new Secret(tokenOf('root')),
    buckets: ['photos'],
    admin: true,
  })
  await until(() => coordinator.snapshot.adminAccess !== 'open', 'the key is known')
  const fields = {
    'setting?name=variants': 'widths qualities ratios variants prefix mark',
    'setting?name=accept': 'types maxSize maxPixels',
    'setting?name=allow': 'objects accepted',
    'setting?name=object-acls': 'keepPublic prefix',
    'setting?name=cors': 'origins',
    'setting?name=etags': 'form',
    'setting?name=grow': 'shards',
    'keys?': 'accessKey buckets',
    'revoke?': 'accessKey',
    'grant?': 'accessKey',
    'delete?': 'keys',
    'move?': 'moves',
    'restore?': 'selection',
  }
  for (const value of [`${'['.repeat(30_000)}${']'.repeat(30_000)}`, '{"toString":1}', '[{"toString":1}]'])
    for (const [route, names] of Object.entries(fields))
      for (const name of names.split(' ')) {
        const sent = { user: 'root', body: `{"${name}":${value}}` }
        expect((await ask(`POST /-/ui/${route}&bucket=photos`, sent)).outcome, `${route} ${name}`).toBe('400')
      }
})
