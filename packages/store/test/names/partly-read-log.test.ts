import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { contentOf, VolumeBuilder } from '@backpack/test-cluster/volume-builder'
import { expect, test } from 'vitest'
import { openStore } from '../helpers/open-store.js'
import { openKeeper } from './open-keeper.js'

test('an index that has stopped near the end of a large log answers its first listing', async () => {
  const [storePath, indexPath] = [temporaryDirectory(), temporaryDirectory()]
  await (await openStore({ path: storePath })).close()
  const volume = new VolumeBuilder(storePath, 100)
  const content = contentOf(Buffer.from('photo'))
  const nameOf = (number: number) => `photo-${number}`.padEnd(1_000, '.')
  // The log has more than the 8 MiB for which a listing waits.
  for (let number = 0; number < 9_000; number++) volume.add({ name: nameOf(number), atMs: 1e12, content })
  volume.close()
  const last = { prefix: 'photo-8999' }

  const earlier = openKeeper(storePath, indexPath, 8_000_000)
  await expect.poll(() => earlier.list(last)).toEqual([])
  await earlier.keeper.close()

  const { list, failures } = openKeeper(storePath, indexPath)
  expect([await list(last), failures]).toEqual([[nameOf(8_999)], []])
})
