// Draws everything that a seed decides beforehand: the site, its limits, its clients and its faults. Pure.
//
// A bug needs a few particular faults at once, and most other faults hide it. So each seed repeats only a few kinds of fault, each on
// its own targets and in its own rhythm (Groce et al., "Swarm testing", 2012). Other seeds repeat one of timelines.ts.
import type { CoordinatorLimits } from '../../../../packages/coordinator/src/core/limits.js'
import { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { type Timeline, type TimelineName, timelineNames, timelines } from './timelines.js'

export type FaultKind =
  | ('kill' | 'pause')
  | ('cut' | 'refuse' | 'lose' | 'delay')
  | ('hang disk' | 'slow disk')
  | ('expire session' | 'lose majority')

export interface Timing {
  readonly atMs: number
  /** If set, it then waits for this event, and begins so long afterwards: in the middle of a request or a join. */
  readonly after?: { readonly event: SiteEvent; readonly ms: number } | undefined
}

export interface PlannedFault extends Timing {
  /** Its position among all faults of the seed. */
  readonly number: number
  readonly kind: FaultKind
  /** The names of processes. */
  readonly targets: readonly string[]
  /** For a fault of the network: the other side of the links. */
  readonly others: readonly string[]
  /** Only the messages from the targets are affected. */
  readonly isOneWay: boolean
  /** Milliseconds for a delay or a slow disk, and a share for lost messages. */
  readonly amount: number
  readonly forMs: number
}

/** A write arrives at a store, a store has made one durable, a replicator is comparing nodes that are equal, or a repair has listed a store. */
export type SiteEvent = 'arrival' | 'write' | 'comparison' | 'listing'

type UnnumberedFault = Omit<PlannedFault, 'number'>
type Shape = Pick<PlannedFault, 'kind' | 'targets' | 'others' | 'isOneWay' | 'amount'>

export type Request =
  'get' | 'head' | 'list' | 'put' | 'put new' | 'delete' | 'conditional put' | 'conditional delete'

/** For the first key. */
export interface PlannedRequest extends Timing {
  readonly coordinator: number
  readonly request: Request
}

export interface PlannedClient {
  readonly coordinator: number
  /** It picks one of these for each request. */
  readonly requests: readonly Request[]
  /** The mean pause between two bursts. */
  readonly everyMs: number
  /** Dense requests make a coordinator take leases. */
  readonly burstLength: number
}

export interface Layout {
  /** A machine has a coordinator, a replicator and a store of each shard, as with `backpack start`. */
  readonly setup: 'daemons' | 'machines'
  /** The node ids of each shard. The first digit is the shard, and the second is the machine. */
  readonly shards: readonly (readonly number[])[]
  readonly coordinators: readonly string[]
  readonly replicators: readonly string[]
}

export interface Plan extends Layout {
  readonly timeline: TimelineName | undefined
  /** An aged site has objects that are older than a minute. An upgraded one has those too, but no record of current copies. */
  readonly start: 'empty' | 'aged' | 'upgraded'
  readonly limits: Partial<CoordinatorLimits>
  readonly cacheMs: number
  readonly keys: readonly string[]
  /** Clients also read these keys, but only the start writes them. */
  readonly quietKeys: readonly string[]
  readonly clients: readonly PlannedClient[]
  readonly requests: readonly PlannedRequest[]
  readonly faults: readonly PlannedFault[]
}

/** The faults are due within this time. */
export const playMs = 20_000
/** A round trip stays below the 500 ms for which a read waits for a node, so a delay makes no node unreachable. */
export const delayMsMax = 200
const repetitionsMax = 12
const roundMs = 3_000

const writeMixes: readonly (readonly Request[])[] = [
  ['put'],
  ['put', 'put', 'delete'],
  ['conditional put', 'conditional put', 'conditional delete'],
  ['put', 'delete', 'conditional put', 'conditional put', 'conditional delete'],
]
const readMixes: readonly (readonly Request[])[] = [
  ['get', 'head'],
  ['get', 'get', 'get', 'list'],
  ['get', 'get', 'head', 'list'],
  ['get', 'list'],
]

export const storeName = (node: number): string => `store${node}`

export function planOf(seed: number): Plan {
  const random = new SeededRandom(Math.imul(seed, 0x9e3779b1))
  const timelineName = random.chance(0.5) ? random.pick(timelineNames) : undefined
  const timeline: Timeline | undefined = timelineName && timelines[timelineName]
  const isUncompared = random.chance(timeline?.uncomparedShare ?? 0)
  const setup = isUncompared ? 'daemons' : random.pick(['daemons', 'machines'] as const)
  const start = isUncompared
    ? 'upgraded'
    : random.pick(['empty', 'aged', setup === 'daemons' ? 'upgraded' : 'aged'] as const)
  const machines = count(timeline?.machines ?? random.pick([2, 2, 2, 2, 3]))
  const layout: Layout = {
    setup,
    shards: count(timeline?.shards ?? random.pick([1, 1, 1, 2, 3])).map((shard) =>
      machines.map((machine) => 10 * shard + machine),
    ),
    coordinators: machines.map((machine) => `coordinator${machine}`),
    replicators: (setup === 'machines' ? machines : count(random.pick([1, 1, 2]))).map(
      (at) => `replicator${at}`,
    ),
  }
  const { faults, clients, requests } =
    timeline === undefined
      ? { faults: independentFaults(random, layout), clients: clientsOf(random, machines), requests: [] }
      : repeatedTimeline(random, layout, timeline)
  if (start === 'upgraded') {
    const forMs = random.between(isUncompared ? playMs / 2 : 1, playMs)
    const plain = { others: [], isOneWay: false, amount: 0 }
    faults.push({ ...plain, kind: 'kill', targets: layout.replicators, atMs: 0, forMs })
  }
  return {
    ...layout,
    timeline: timelineName,
    start,
    limits: {
      furtherCopiesMs: random.pick([2_000, 2_000, 300, 50]),
      lateNodeTriedEveryMs: random.pick([10_000, 100]),
      probeFailedEveryMs: random.pick([1_000, 1_000, 4_000]),
    },
    cacheMs: timeline?.cacheMs ?? random.pick([0, 300, 60_000]),
    keys: count(random.pick(timeline === undefined ? [1, 2, 4, 8] : [1, 1, 2])).map((at) => `key${at}`),
    quietKeys: start !== 'empty' && timeline === undefined ? ['key0'] : [],
    clients,
    requests,
    faults: faults
      .sort((one, other) => one.atMs - other.atMs)
      .map((fault, at) => ({ ...fault, number: at + 1 })),
  }
}

function independentFaults(random: SeededRandom, layout: Layout): UnnumberedFault[] {
  const [suspect, other] = random.pick([
    [1, 2],
    [2, 1],
  ] as const)
  const shapes = count(random.between(1, 4)).map(() =>
    shapeOf(random, layout, random.chance(0.7) ? suspect : random.between(1, layout.coordinators.length)),
  )
  const faults = [
    ...shapes.flatMap((shape) => repeatedFault(random, shape, 150)),
    ...lastingShapesOf(random, layout, other).flatMap((shape) => repeatedFault(random, shape, 1_500)),
  ]
  if (random.chance(0.6)) return faults
  return [...faults.slice(0, random.between(0, 10)), ...splitFaults(random, layout)]
}

/** The site gets time to heal between two rounds. Some seeds add clients, or an unrelated fault. */
function repeatedTimeline(random: SeededRandom, layout: Layout, timeline: Timeline) {
  const { shards, replicators } = layout
  const storesOf = (machine: number) =>
    shards.flatMap((nodes) => nodes.slice(machine - 1, machine).map(storeName))
  const faults: UnnumberedFault[] = []
  const requests: PlannedRequest[] = [{ coordinator: 1, request: 'put', atMs: 100 }]
  for (let startMs = 300; startMs < playMs - roundMs; startMs += roundMs + random.between(0, 1_500)) {
    const machine = random.between(1, 2)
    const shard = random.pick(shards).map(storeName)
    const otherShards = shards
      .flat()
      .map(storeName)
      .filter((name) => !shard.includes(name))
    const cast = {
      a: storesOf(machine),
      b: storesOf(3 - machine),
      c: storesOf(3),
      shard,
      otherShards,
      replicators,
    }
    for (const step of timeline.round(cast, random)) {
      const timed = { ...step, atMs: startMs + step.atMs }
      if ('request' in timed) requests.push(timed)
      else faults.push(timed)
    }
  }
  if (random.chance(0.25))
    faults.push(...repeatedFault(random, shapeOf(random, layout, random.between(1, 2)), 150))
  return { faults, requests, clients: random.chance(0.25) ? clientsOf(random, [1, 2]) : [] }
}

function clientsOf(random: SeededRandom, coordinators: readonly number[]): PlannedClient[] {
  const [writes, reads] = [random.pick(writeMixes), random.pick(readMixes)]
  return coordinators.flatMap((coordinator) => {
    const burstLength = random.pick([1, 1, 40])
    return [
      ...(random.chance(0.4)
        ? [{ coordinator, requests: ['put new'] as const, everyMs: spread(random, 150, 600), burstLength: 1 }]
        : []),
      { coordinator, requests: writes, everyMs: spread(random, 100, 2_000), burstLength: 1 },
      {
        coordinator,
        requests: reads,
        everyMs: spread(random, 60, 1_000) * (burstLength > 1 ? 10 : 1),
        burstLength,
      },
    ]
  })
}

function repeatedFault(random: SeededRandom, shape: Shape, usualMsMin: number): UnnumberedFault[] {
  const [usualMs, gapMs] = [spread(random, usualMsMin, 40 * usualMsMin), spread(random, 200, 3_000)]
  const faults = []
  for (let atMs = spread(random, 50, 3_000); atMs < playMs && faults.length < repetitionsMax;) {
    const forMs = Math.min(spread(random, usualMs / 2, usualMs * 2), playMs - atMs)
    const after = random.chance(0.7) ? ({ event: 'write', ms: 3 * random.next() } as const) : undefined
    faults.push({ ...shape, atMs, forMs, after })
    atMs += forMs + spread(random, gapMs / 2, gapMs * 2)
  }
  return faults
}

/**
 * Most of the protocol matters only while the copies differ. So the stores of this machine often miss the writes of one coordinator, while
 * nothing replicates. A coordinator may also be so busy that all its messages are late.
 */
function lastingShapesOf(
  random: SeededRandom,
  { shards, coordinators, replicators }: Layout,
  machine: number,
): Shape[] {
  const plain = { others: [], isOneWay: false, amount: 0 }
  const stores = shards.flat().map(storeName)
  const lagging = stores.filter((name) => name.endsWith(String(machine)))
  const shapes: Shape[] = []
  if (random.chance(0.7))
    shapes.push({ ...plain, kind: 'refuse', targets: [random.pick(coordinators)], others: lagging })
  if (shapes.length > 0 && random.chance(0.7)) shapes.push({ ...plain, kind: 'pause', targets: replicators })
  const amount = random.between(delayMsMax / 4, delayMsMax)
  if (random.chance(0.3))
    shapes.push({ ...plain, kind: 'delay', targets: [random.pick(coordinators)], others: stores, amount })
  return shapes
}

/** Two coordinators lose different stores, each in its own rhythm. One of them may also learn late what the other has recorded. */
function splitFaults(random: SeededRandom, { shards, coordinators, replicators }: Layout) {
  const isByShard = shards.length > 1 && random.chance(0.5)
  const plain = { others: [], isOneWay: false, amount: delayMsMax }
  const shapes = coordinators.slice(0, 2).map((name, at): Shape => {
    const nodes = isByShard
      ? shards.filter((_, each) => each % 2 === at).flat()
      : shards.map((each) => each[at] as number)
    return { ...plain, kind: 'refuse', targets: [name], others: nodes.map(storeName) }
  })
  const targets = [random.pick(coordinators)]
  const lateness = random.pick<Shape[]>([
    [{ ...plain, kind: 'lose majority', targets }],
    [{ ...plain, kind: 'delay', targets, others: ['zookeeper'] }],
    [
      {
        ...plain,
        kind: 'delay',
        targets: [...targets, ...replicators],
        others: shards.flat().map(storeName),
      },
    ],
    [{ ...plain, kind: 'pause', targets: replicators }],
  ])
  return [
    ...shapes.flatMap((shape) => repeatedFault(random, shape, isByShard ? 500 : 50)),
    ...lateness.flatMap((shape) => repeatedFault(random, shape, 500)),
  ]
}

/** Most faults of stores are on the machine with this number. */
function shapeOf(
  random: SeededRandom,
  { setup, shards, coordinators, replicators }: Layout,
  number: number,
): Shape {
  const stores = shards.flat().map(storeName)
  const daemons = [...coordinators, ...replicators]
  const onMachine = (name: string) => name.endsWith(String(number))
  const machine = [...daemons, ...stores].filter(onMachine)
  const coordinator = [random.pick(coordinators)]
  const someStores = random.pick([
    [random.pick(stores)],
    stores.filter(onMachine),
    random.pick(shards).map(storeName),
  ])
  const disks = random.pick([[random.pick(stores.filter(onMachine))], stores.filter(onMachine)])
  const processes = random.pick([
    coordinator,
    coordinator,
    replicators,
    disks,
    disks,
    setup === 'machines' ? machine : disks,
  ])
  const links = random.pick<readonly [readonly string[], readonly string[]]>([
    [coordinator, someStores],
    [coordinator, disks],
    [coordinator, disks],
    [[...coordinator, ...replicators], disks],
    [random.pick([coordinator, daemons]), [random.pick(['zookeeper', 'zookeeper', 'queue'])]],
    [
      machine,
      [...daemons, ...stores, ...random.pick([[], ['zookeeper', 'queue']])].filter(
        (name) => !onMachine(name),
      ),
    ],
  ])
  const kind = random.pick<FaultKind>([
    ...([
      'kill',
      'kill',
      'kill',
      'pause',
      'pause',
      'pause',
      'cut',
      'cut',
      'refuse',
      'refuse',
      'refuse',
    ] as const),
    ...([
      'lose',
      'delay',
      'delay',
      'hang disk',
      'hang disk',
      'hang disk',
      'hang disk',
      'slow disk',
      'expire session',
      'lose majority',
    ] as const),
  ])
  const plain = { kind, others: [], isOneWay: false, amount: 0 }
  if (kind === 'kill' || kind === 'pause') return { ...plain, targets: processes }
  if (kind === 'expire session' || kind === 'lose majority')
    return { ...plain, targets: random.pick([coordinator, coordinator, [random.pick(replicators)]]) }
  if (kind === 'hang disk' || kind === 'slow disk')
    return { ...plain, targets: disks, amount: spread(random, 20, 2_000) }
  const [targets, others] = random.chance(0.5) ? links : [links[1], links[0]]
  const amount = kind === 'lose' ? random.pick([0.02, 0.3]) : spread(random, delayMsMax / 8, delayMsMax)
  return { kind, targets, others, isOneWay: kind === 'cut' && random.chance(0.3), amount }
}

export function describeFault({ number, kind, targets, others, isOneWay, amount }: PlannedFault): string {
  const links = others.length === 0 ? '' : ` ${isOneWay ? 'to' : 'and'} ${others.join(', ')}`
  const extent = { lose: ` (${100 * amount} %)`, delay: ` (${amount} ms)`, 'slow disk': ` (${amount} ms)` }
  return `fault ${number}: ${kind} ${targets.join(', ')}${links}${extent[kind as keyof typeof extent] ?? ''}`
}

/** A whole number whose logarithm is uniform, so that short and long times are equally common. */
function spread(random: SeededRandom, least: number, most: number): number {
  return Math.round(least * (most / least) ** random.next())
}

function count(length: number): number[] {
  return Array.from({ length }, (_, at) => at + 1)
}
