import type { ServerNode } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import type { CopyContext } from '../../src/copy/copy-context.js'
import { probeReplicas } from '../../src/copy/probe-replicas.js'
import { replicatorLimits } from '../../src/limits.js'

const nodes = ['1', '2', '3'].map((id): ServerNode => ({ id, host: 'h', port: 1, url: `http://h:${id}` }))
const [target, quick, silent] = nodes as [ServerNode, ServerNode, ServerNode]
const version = '019b7ca990700007'

/** Node 1 has nothing, node 2 a tombstone, and node 3 never responds. */
const parts = {
  nodes: {
    head: ({ id }: ServerNode) => {
      if (id === silent.id) return new Promise(() => undefined)
      return Promise.resolve(id === quick.id ? { outcome: 'deleted', version } : { outcome: 'missing' })
    },
  },
  breakers: { has: () => false },
  limits: { ...replicatorLimits, compareMs: 50 },
} as unknown as CopyContext

test('a node that does not respond delays no copy to another one', async () => {
  const { signal } = new AbortController()
  const request = { path: '/a', version: undefined, target, others: [silent, quick], signal }
  expect(await probeReplicas(parts, request)).toEqual({ there: { outcome: 'missing' }, newest: version })
})
