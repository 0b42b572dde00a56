import { expect, test } from 'vitest'
import { findWorstLoss } from '../../src/disks/worst-loss.js'

const copy = (place: string, shard = '1', more = {}) => ({
  place,
  shard,
  isLocal: place.startsWith('/'),
  isUp: true,
  ...more,
})
const two = 'http://two:10001'

test.each([
  [[copy('/a')], 'Photos are lost if /a fails', 'disk'],
  [
    [copy('/a', '1', { device: 1 }), copy('/b', '1', { device: 1 })],
    'Photos are lost if the disk that holds /a and /b fails',
    'disk',
  ],
  [
    [copy('/a'), copy('http://127.0.0.1:10001')],
    'One disk can fail. Photos are lost if this machine is destroyed or stolen',
    'machine',
  ],
  [
    [copy('/a'), copy(two)],
    `One disk or machine can fail. Photos are lost if /a and ${two} fail together`,
    undefined,
  ],
  [[copy('/a'), copy(two), copy('/c', '2')], 'Photos are lost if /c fails', 'disk'],
  [[copy('/a', '1', { isUp: false }), copy('/b')], 'Photos are lost if /b fails', undefined],
  [[copy('/a'), copy('/b', '2', { isUp: false })], 'No copy of shard 2 is available', undefined],
])('the weakest shard decides, case %#', (copies, says, needs) => {
  const found = findWorstLoss(copies)
  expect([found.says, found.weakness?.needs]).toEqual([says, needs])
})
