import type { ClusterSnapshot } from '@backpack/cluster-model'
import { protocolNumber } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { coordinatorUrls } from '../../src/admin/coordinator-urls.js'

test('a command asks no coordinator that has another protocol number', () => {
  const daemons = [
    { kind: 'coordinator', url: 'http://one:12001/', protocol: 1 },
    { kind: 'coordinator', url: 'http://two:12001/', protocol: protocolNumber },
  ]
  expect(coordinatorUrls({ daemons } as unknown as ClusterSnapshot)).toEqual(['http://two:12001'])
})
