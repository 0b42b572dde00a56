// Draws everything that a seed decides beforehand: the site, its limits, its clients and its faults. Pure.
//
// A bug needs a few particular faults at once, and most other faults hide it. So each seed repeats only a few kinds of fault, each on
// its own targets and in its own rhythm (Groce et al., "Swarm testing", 2012).
import type { CoordinatorLimits } from '../../../../packages/coordinator/src/core/limits.js'
import { SeededRandom } from '../../../src/helpers/seeded-random.js'

export type FaultKind =
  | ('kill' | 'pause')
  | ('cut' | 'refuse' | 'lose' | 'delay')
  | ('hang disk' | 'slow disk')
  | ('expire session' | 'lose majority')

export interface PlannedFault {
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
  readonly atMs: number
  /** If set, the fault waits for the next write to any store, and begins this long afterwards: in the middle of a request. */
  readonly afterWriteMs: number | undefined
  readonly forMs: number
}

type Shape = Pick<PlannedFault, 'kind' | 'targets' | 'others' | 'isOneWay' | 'amount'>

export type Request =
  'get' | 'head' | 'list' | 'put' | 'put new' | 'delete' | 'conditional put' | 'conditional delete'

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
  /** Machines keep the record of current copies, as `backpack start` does. */
  readonly setup: 'daemons' | 'machines'
  /** The node ids of each shard. The first digit is the shard, and the second is the machine. */
  readonly shards: readonly (readonly number[])[]
  readonly coordinators: readonly string[]
  readonly replicators: readonly string[]
}

export interface Plan extends Layout {
  readonly limits: Partial<CoordinatorLimits>
  readonly cacheMs: number
  readonly keys: readonly string[]
  readonly clients: readonly PlannedClient[]
  readonly faults: readonly PlannedFault[]
}

/** The faults begin and end within this time. */
export const playMs = 20_000
/** A round trip stays below the 500 ms for which a read waits for a node, so a delay makes no node unreachable. */
export const delayMsMax = 200
const repetitionsMax = 12

export const storeName = (node: number): string => `store${node}`

export function planOf(seed: number): Plan {
  const random = new SeededRandom(Math.imul(seed, 0x9e3779b1))
  const setup = random.pick(['daemons', 'machines'] as const)
  const machines = count(random.pick([2, 2, 2, 2, 3]))
  const layout: Layout = {
    setup,
    shards: count(random.pick([1, 1, 1, 2, 3])).map((shard) =>
      machines.map((machine) => 10 * shard + machine),
    ),
    coordinators: machines.map((machine) => `coordinator${machine}`),
    replicators: (setup === 'machines' ? machines : count(random.pick([1, 1, 2]))).map(
      (at) => `replicator${at}`,
    ),
  }
  const [suspect, other] = random.pick([
    [1, 2],
    [2, 1],
  ] as const)
  const shapes = count(random.between(1, 4)).map(() =>
    shapeOf(random, layout, random.chance(0.7) ? suspect : random.pick(machines)),
  )
  let faults = [
    ...shapes.flatMap((shape) => repeatedFault(random, shape, 150)),
    ...lastingShapesOf(random, layout, other).flatMap((shape) => repeatedFault(random, shape, 1_500)),
  ]
  const splitting = new SeededRandom(~seed)
  if ((setup === 'machines' || layout.shards.length > 1) && splitting.chance(0.4))
    faults = [...faults.slice(0, splitting.between(0, 10)), ...splitFaults(splitting, layout)]
  return {
    ...layout,
    limits: {
      furtherCopiesMs: random.pick([2_000, 2_000, 300, 50]),
      lateNodeTriedEveryMs: random.pick([10_000, 100]),
      probeFailedEveryMs: random.pick([1_000, 1_000, 4_000]),
    },
    cacheMs: random.pick([0, 300, 60_000]),
    keys: count(random.pick([1, 2, 4, 8])).map((at) => `key${at}`),
    clients: clientsOf(random, machines),
    faults: faults
      .sort((one, other) => one.atMs - other.atMs)
      .map((fault, at) => ({ ...fault, number: at + 1 })),
  }
}

function clientsOf(random: SeededRandom, coordinators: readonly number[]): PlannedClient[] {
  const writes = random.pick<Request[]>([
    ['put'],
    ['put', 'put', 'delete'],
    ['conditional put', 'conditional put', 'conditional delete'],
    ['put', 'delete', 'conditional put', 'conditional put', 'conditional delete'],
  ])
  const reads = random.pick<Request[]>([
    ['get', 'head'],
    ['get', 'get', 'get', 'list'],
    ['get', 'get', 'head', 'list'],
    ['get', 'list'],
  ])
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

function repeatedFault(
  random: SeededRandom,
  shape: Shape,
  usualMsMin: number,
): Omit<PlannedFault, 'number'>[] {
  const [usualMs, gapMs] = [spread(random, usualMsMin, 40 * usualMsMin), spread(random, 200, 3_000)]
  const faults = []
  for (let atMs = spread(random, 50, 3_000); atMs < playMs && faults.length < repetitionsMax;) {
    const forMs = Math.min(spread(random, usualMs / 2, usualMs * 2), playMs - atMs)
    faults.push({ ...shape, atMs, forMs, afterWriteMs: random.chance(0.7) ? 3 * random.next() : undefined })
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
function splitFaults(random: SeededRandom, { setup, shards, coordinators, replicators }: Layout) {
  const isByShard = shards.length > 1 && (setup === 'daemons' || random.chance(0.3))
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
