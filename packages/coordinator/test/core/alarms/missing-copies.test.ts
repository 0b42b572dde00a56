import { expect, test } from 'vitest'
import type { ClusterFacts } from '../../../src/core/alarms/cluster-facts.js'
import { judgeCluster } from '../../../src/core/alarms/judge-cluster.js'
import { copying, idle, someFacts } from './some-facts.js'

const unverified = new Map([['2', { problem: 'put back' as const }]])
const found = { missing: 20, different: 20, damaged: 0, extra: 10 }
const repairs = new Map([['1', { ...copying, done: 20, total: 50, nodes: { 2: found } }]])
const emptied = new Map([['2', { problem: 'emptied' as const }]])

test.each<[string, ClusterFacts, number | undefined, number | undefined]>([
  ['all nodes have everything', someFacts(), 0, 0],
  ['a node is down', someFacts({ nodes: { 2: 'down' } }), 1_000, 0],
  ['both nodes of a shard are down', someFacts({ nodes: { 1: 'down', 2: 'down' } }), undefined, 0],
  [
    'both are down, and their photos were counted before',
    someFacts({ nodes: { 1: 'down', 2: 'down' }, photosBefore: new Map([['1', 900]]) }),
    900,
    0,
  ],
  ['an emptied node is half full', someFacts({ epochs: emptied, nodes: { 2: { blobs: 500 } } }), 500, 0],
  ['a node came back from a backup with as many photos', someFacts({ epochs: unverified, repairs }), 30, 0],
  ['a node has damaged photos', someFacts({ nodes: { 2: { damagedBlobs: 7 } } }), 7, 0],
  ['no replicator has noticed yet that a node is empty', someFacts({ nodes: { 2: { blobs: 0 } } }), 1_000, 0],
  ['its count is unknown', someFacts({ epochs: emptied, nodes: { 2: { blobs: undefined } } }), undefined, 0],
  [
    'a node has the disk of another shard',
    someFacts({ epochs: new Map([['2', { problem: 'misplaced' }]]) }),
    1_000,
    0,
  ],
  ['the queue has tasks', someFacts({ queue: { ...idle, total: 5, byTarget: { 2: 3, 3: 2 } } }), 3, 2],
  ['tasks are parked', someFacts({ queue: { ...idle, parked: 4 }, parked: new Map([['4', 4]]) }), 0, 4],
  ['the queue is away', someFacts({ queue: undefined }), undefined, undefined],
  [
    'tasks for a node that is down are part of what it lacks',
    someFacts({ nodes: { 2: 'down' }, queue: { ...idle, total: 5, byTarget: { 2: 5 } } }),
    1_000,
    0,
  ],
  [
    'a healthy node whose photos differ by those that have just ended lacks nothing',
    someFacts({ nodes: { 2: { blobs: 990 } } }),
    0,
    0,
  ],
])('%s', (_title, facts, ofFirst, ofSecond) => {
  const { copies, underReplicated } = judgeCluster(facts)
  expect([copies.get('1')?.missing, copies.get('2')?.missing]).toEqual([ofFirst, ofSecond])
  const isKnown = ofFirst !== undefined && ofSecond !== undefined
  expect(underReplicated).toBe(isKnown ? ofFirst + ofSecond : undefined)
})
