import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { planPlaceOptions } from '../../src/disks/plan-place-options.js'

test('an option adds its place until that is recorded, and never again after the place has left', async () => {
  const directory = temporaryDirectory()
  const plan = (...inUse: string[]) => planPlaceOptions([['/a', '/b', '/a'], ['/c']], { directory, inUse })
  expect(await plan()).toMatchObject({ newPlaces: [['/a', '/b'], ['/c']], warnings: [] })
  const continued = await plan('/a', '/b')
  expect(continued).toMatchObject({ newPlaces: [[], ['/c']], warnings: [] })
  await continued.recordAdded()
  // A start with other options keeps the record of the earlier ones.
  await (await planPlaceOptions([['/d']], { directory, inUse: [] })).recordAdded()
  expect(await plan('/a', '/c')).toMatchObject({
    newPlaces: [[], []],
    warnings: [expect.stringContaining('/b was replaced or removed')],
  })
})
