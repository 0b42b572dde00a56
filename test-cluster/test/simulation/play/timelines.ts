// Sequences of faults and requests that independent draws hardly ever produce. Most follow a timeline of docs/design/protocol.md. A seed
// plays several rounds of one of them, and draws the site, the delays and the roles. Pure.
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import type { FaultKind, PlannedFault, PlannedRequest, Request, SiteEvent } from './plan.js'

type Names = readonly string[]

/** The stores in each role, and the replicators. */
export interface Cast {
  /** Those of each machine. Most sites have no third one. */
  readonly a: Names
  readonly b: Names
  readonly c: Names
  /** Those of one shard, and all others. */
  readonly shard: Names
  readonly otherShards: Names
  readonly replicators: Names
}

/** `atMs` counts from the start of the round. */
export type Step = Omit<PlannedFault, 'number'> | PlannedRequest

export interface Timeline {
  /** What the site must have. */
  readonly machines?: number
  readonly shards?: number
  readonly cacheMs?: number
  /** The share of its seeds in which the first rounds come before the first comparison. */
  readonly uncomparedShare?: number
  readonly round: (cast: Cast, random: SeededRandom) => Step[]
}

const [c1, c2, zookeeper, queue] = [['coordinator1'], ['coordinator2'], ['zookeeper'], ['queue']]

function fault(kind: FaultKind, targets: Names, others: Names, atMs: number, forMs: number): Step {
  return { kind, targets, others, atMs, forMs, isOneWay: false, amount: 0 }
}

function send(coordinator: 1 | 2, request: Request, ...timesMs: number[]): Step[] {
  return timesMs.map((atMs) => ({ coordinator, request, atMs }))
}

function every(gapMs: number, fromMs: number, toMs: number): number[] {
  return Array.from({ length: (toMs - fromMs) / gapMs }, (_, at) => fromMs + at * gapMs)
}

/** The steps wait for the event from `atMs` on. Their own times count from the event. */
function after(event: SiteEvent, atMs: number, steps: readonly Step[]): Step[] {
  return steps.map((each) => ({ ...each, atMs, after: { event, ms: each.atMs } }))
}

const anyWrite = (random: SeededRandom) => random.pick<Request>(['put', 'put', 'conditional put', 'delete'])
const anyRead = (random: SeededRandom) => random.pick<Request>(['get', 'head', 'list'])

/** A write misses B. Just after the comparison that lets B join, the replicators stall, and a further write misses these stores. */
function stalledJoin({ b, replicators }: Cast, missed: Names, random: SeededRandom): Step[] {
  const stallMs = random.between(100, 900)
  return [
    fault('refuse', c1, b, 0, 300),
    ...send(1, 'put', 50),
    ...after('comparison', 300, [
      fault('cut', replicators, zookeeper, 0, stallMs),
      fault('refuse', replicators, queue, 0, stallMs + 1_000),
      fault('refuse', c1, missed, 0, stallMs),
      ...send(1, anyWrite(random), random.between(1, stallMs)),
      fault('refuse', c2, random.pick([b, missed]), stallMs + 1_200, 300),
      ...send(2, anyRead(random), stallMs + 1_300),
    ]),
  ]
}

/** B has missed a write, and the queue is unreachable. While the repair lists the stores, a failed write replaces the name on A. */
function failedWriteInRepair({ b, replicators }: Cast, random: SeededRandom): Step[] {
  return [
    fault('refuse', replicators, queue, 0, 4_000),
    fault('refuse', c1, b, 0, 4_000),
    ...send(1, 'put', 50),
    ...after('listing', 2_500, [
      fault('hang disk', b, [], 0, random.between(100, 300)),
      ...send(1, random.pick(['put', 'delete']), 0),
    ]),
    ...after('write', 2_500, [fault('kill', c1, [], 0, 100)]),
  ]
}

export const timelines = {
  // Each coordinator reaches another store, and C2 learns late that its store is outdated.
  'late record': {
    round: ({ a, b, replicators }, random) => [
      ...send(2, 'get', 0),
      fault('pause', replicators, [], 100, 1_400),
      fault('refuse', c1, b, 100, 1_400),
      fault('refuse', c2, a, 100, 1_400),
      ...send(2, anyRead(random), ...every(150, 110, 1_460)),
      random.pick([fault('lose majority', c2, [], 150, 1_400), fault('cut', c2, zookeeper, 150, 1_400)]),
      ...send(1, anyWrite(random), random.between(100, 400)),
    ],
  },
  'write before a join': {
    round: (cast, random) =>
      random.chance(0.5) ? stalledJoin(cast, cast.b, random) : failedWriteInRepair(cast, random),
  },
  'outdated source': {
    machines: 3,
    round: (cast, random) => stalledJoin(cast, [...cast.a, ...cast.b], random),
  },
  // B responds to a read while it is outdated, and becomes current while the read still waits for A.
  'read during a join': {
    round({ a, b, replicators }, random) {
      const waitMs = random.between(800, 2_000)
      return [
        fault('pause', replicators, [], 0, 900),
        fault('refuse', c1, b, 0, 400),
        ...send(1, anyWrite(random), 50),
        fault('cut', c2, a, 700, waitMs),
        fault('refuse', c2, a, 700, waitMs + 300),
        ...send(2, 'get', 0, 750),
        ...send(2, 'list', 750),
      ]
    },
  },
  // C2 finds a failed write on the outdated A, and then loses ZooKeeper. A conditional write reaches only B, and A becomes current again.
  'revelation during a join': {
    shards: 1,
    round: ({ a, b, replicators }, random) => [
      fault('pause', replicators, [], 0, 900),
      ...send(1, 'get', 0, 2_900),
      fault('refuse', c1, b, 50, 300),
      fault('refuse', c2, a, 50, 300),
      ...send(1, 'put', 60),
      ...after('arrival', 50, [fault('hang disk', a, [], 0, 150), ...send(2, 'put new', 5)]),
      ...send(2, 'get', 600),
      fault('refuse', c2, b, 650, 2_200),
      fault('cut', c2, zookeeper, 640, random.between(1_200, 2_100)),
      fault('refuse', c1, a, 650, 200),
      ...send(1, 'conditional put', 700),
    ],
  },
  // A write has reached only A when C2 reads it. Then C2 loses A.
  'write in flight': {
    uncomparedShare: 0.2,
    round: ({ a, b, replicators }, random) => [
      fault('pause', replicators, [], 0, 2_000),
      ...(random.chance(0.5) ? send(2, 'get', ...every(5, 50, 350)) : [fault('refuse', c2, b, 0, 1_000)]),
      ...send(1, anyWrite(random), 200),
      ...(random.chance(0.5)
        ? after('arrival', 100, [fault('hang disk', b, [], 0, 1_200)])
        : [fault('refuse', c1, b, 100, 300), ...after('arrival', 100, [fault('kill', c1, [], 0, 1_500)])]),
      ...after('write', 100, send(2, anyRead(random), 1)),
      fault('refuse', c2, a, 1_000, 700),
      ...send(2, anyRead(random), 1_100),
    ],
  },
  // C is down. C2 reads one of A and B for both, while a write is on its way to the disk of B.
  'third copy down': {
    machines: 3,
    cacheMs: 0,
    round: ({ b, c }, random) => [
      fault('kill', c, [], 0, 2_000),
      ...send(1, 'put', 50, 1_000),
      ...after('arrival', 900, [
        fault('hang disk', b, [], 0, random.between(50, 500)),
        ...send(2, 'get', ...every(2, 0, 10)),
      ]),
    ],
  },
  // C2 holds leases when a write misses B, which is outdated already.
  'write under a lease': {
    uncomparedShare: 0.4,
    round: ({ b, replicators }, random) => [
      fault('pause', replicators, [], 0, 1_500),
      fault('refuse', c1, b, 0, 1_500),
      ...send(1, 'put new', 10),
      ...send(2, 'get', ...every(5, 650, 1_100)),
      ...send(1, 'put', random.between(800, 900)),
      ...after(
        'write',
        700,
        random.chance(0.7)
          ? send(1, random.pick(['get', 'list', 'list']), 1)
          : [fault('pause', c2, [], 0, 150)],
      ),
    ],
  },
  // A write reaches only A, whose disk then hangs.
  'write on a hanging disk': {
    cacheMs: 0,
    round: ({ a, b, replicators }, random) => [
      fault('pause', replicators, [], 0, 3_000),
      fault('refuse', c1, b, 0, 600),
      ...send(1, anyWrite(random), 50),
      fault('hang disk', a, [], 700, 2_300),
      ...every(600, 750, 3_150).flatMap((atMs) => send(2, anyRead(random), atMs)),
    ],
  },
  'pause during a write': {
    round: (_, random) => [
      ...send(1, anyWrite(random), 50),
      ...after('write', 0, [
        fault('pause', c1, [], 3 * random.next(), random.between(1_500, 2_900)),
        ...send(2, anyWrite(random), 100),
      ]),
    ],
  },
  // An upload is on its way to the disks when a conditional write checks its condition.
  'overtaken condition': {
    cacheMs: 60_000,
    round: ({ a, b }, random) => [
      ...send(2, 'get', 0, 1_500),
      ...send(1, 'put', 100),
      ...after('arrival', 50, [
        fault('hang disk', random.pick([a, [...a, ...b]]), [], 0, random.between(100, 600)),
        ...send(2, 'conditional put', random.between(1, 50)),
      ]),
    ],
  },
  // An upload is on its way to the disk of A while two conditional writes reach only B, or wait for that disk.
  'delayed upload': {
    uncomparedShare: 0.7,
    round: ({ a, b }, random) => [
      ...send(2, 'get', 0),
      fault('refuse', c1, b, 50, 2_500),
      ...(random.chance(0.6) ? [fault('refuse', c2, a, 50, 2_500)] : []),
      ...send(1, 'put', 100),
      ...after('arrival', 50, [
        fault('hang disk', a, [], 0, random.between(500, 1_500)),
        ...send(2, 'conditional put', 50, 700),
        // A is current again when C1 learns that it has the upload.
        ...random.pick([[], [fault('pause', c1, [], 100, 1_900)]]),
      ]),
      ...send(2, 'get', 3_300),
    ],
  },
  // A conditional write overlooks such an upload. C1 then cannot read its intent: either it is gone, or ZooKeeper is.
  'unread intent': {
    round: ({ a, b }, random) => [
      ...send(2, 'get', 0),
      fault('refuse', c1, b, 50, 1_400),
      fault('refuse', c2, a, 50, 900),
      ...send(1, 'put', 100),
      ...after('arrival', 50, [fault('hang disk', a, [], 0, 200), ...send(2, 'conditional put', 50)]),
      ...random.pick([
        after('arrival', 50, [
          fault('pause', c1, [], 0, 2_200),
          ...send(2, 'conditional put', random.between(1_500, 2_100)),
        ]),
        [
          ...after('write', 50, [fault('kill', c2, [], 0, 100)]),
          ...after('arrival', 50, [fault('lose majority', c1, [], 300, 1_200), ...send(1, 'get', 220, 450)]),
          ...send(2, 'get', 1_200),
        ],
      ]),
      ...send(2, 'get', 3_200),
    ],
  },
  // A write moves its object, and its coordinator may die before it has recorded that. Then the new shard is unreachable.
  'move to a lost shard': {
    shards: 2,
    round: ({ shard, otherShards, replicators }, random) => [
      fault('pause', replicators, [], 0, 2_000),
      fault('refuse', c1, shard, 0, 800),
      ...(random.chance(0.6) ? after('arrival', 0, [fault('kill', c1, [], 0, 100)]) : []),
      ...send(1, 'put', 50),
      fault('refuse', [...c1, ...c2], otherShards, 1_000, 1_000),
      ...send(1, anyRead(random), 1_500),
      // A coordinator that has seen the new version does not return the old one.
      ...send(random.pick([1, 2]), 'get', random.between(810, 950)),
      ...send(2, 'get', 1_100),
    ],
  },
  // An upload is on its way to the stores or to their disks, so a later one in another shard does not find it. A reader cannot reach that shard.
  'late rival of a lost shard': {
    shards: 2,
    cacheMs: 60_000,
    round: ({ shard, otherShards }, random) => [
      ...send(2, 'delete', 0),
      fault('refuse', c1, otherShards, 100, 2_000),
      ...send(1, 'put', 150),
      ...random.pick([
        after('arrival', 150, [fault('hang disk', shard, [], 0, 300), ...send(2, 'put', 50)]),
        [
          { ...fault('delay', c1, shard, 100, 1_000), isOneWay: true, amount: 200 },
          ...send(2, 'put', random.pick([450, 650, 850])),
        ],
      ]),
      ...after('write', 440, [fault('kill', c1, [], 0, 100)]),
      ...send(1, random.pick(['get', 'get', 'conditional put']), 1_500),
      ...send(2, 'get', 2_300),
    ],
  },
  // A failed upload is only on A, which the later one cannot reach. Then B fails, or gets a copy.
  'failed rival of a lost shard': {
    shards: 2,
    cacheMs: 60_000,
    uncomparedShare: 0.3,
    round: ({ a, b, otherShards, replicators }, random) => [
      ...send(2, 'delete', 0),
      fault('refuse', c1, [...otherShards, ...b], 100, 1_000),
      fault('pause', replicators, [], 0, random.pick([1_100, 2_900])),
      ...send(1, 'put', 150),
      ...after('write', 100, [fault('kill', c1, [], 0, 100)]),
      fault('refuse', c2, a, 100, 900),
      ...send(2, 'put', 300),
      fault('refuse', [...c1, ...replicators], otherShards, 1_100, 1_800),
      ...random.pick([[], [fault('refuse', c1, b, 1_100, 1_800)]]),
      ...send(1, random.pick(['get', 'get', 'conditional put']), 1_300, 2_000, 2_800),
      ...send(2, 'get', 2_950),
    ],
  },
  // A shard takes an upload, but its responses are lost. C2 reads and replaces the object before C1 turns to another shard.
  'lost responses': {
    shards: 2,
    round: ({ shard }, random) => [
      ...send(1, 'put', 50),
      ...after('arrival', 0, [
        fault('cut', c1, shard, 0, 600),
        fault('refuse', c1, shard, 0, 1_200),
        ...send(2, 'get', 100, 400, 1_500),
        ...send(2, anyWrite(random), 200),
      ]),
    ],
  },
  // C1 loses its lock while its write is on its way to the disk of A. C2 then sends a write with the same condition.
  'lost lock': {
    cacheMs: 60_000,
    round: ({ a, b, replicators }, random) => [
      ...send(2, 'get', 0),
      fault('pause', replicators, [], 0, 2_500),
      fault('refuse', c1, b, 50, 2_500),
      ...send(1, 'conditional put', 100),
      ...after('arrival', 50, [
        fault('hang disk', a, [], 0, random.between(200, 800)),
        fault('expire session', c1, [], 0, 1),
        ...send(2, 'conditional put', 100),
      ]),
      ...send(1, 'get', 2_000, 2_800),
    ],
  },
  // A failed upload has reached only A. While a read waits for its copy, a conditional write reaches only B, and may fail too.
  'condition after a failed write': {
    round: ({ a, b, replicators }, random) => [
      ...send(2, 'get', 0),
      fault('pause', replicators, [], 0, 2_000),
      fault('refuse', c1, b, 50, 150),
      ...send(1, 'put', 100),
      ...after('write', 50, [fault('kill', c1, [], 0, 100)]),
      ...send(1, 'get', random.between(400, 650), 2_200),
      fault('refuse', c2, a, 450, 1_000),
      ...send(2, 'conditional put', 600),
      ...random.pick([
        [],
        after('write', 450, [fault('kill', c2, [], 0, 100)]),
        after('arrival', 450, [fault('hang disk', b, [], 0, 200), fault('refuse', c1, b, 0, 1_200)]),
      ]),
    ],
  },
} satisfies Record<string, Timeline>

export type TimelineName = keyof typeof timelines
export const timelineNames = Object.keys(timelines) as TimelineName[]
