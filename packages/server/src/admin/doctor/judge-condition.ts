// The current problems of a cluster, as findings of `doctor`. `status` reports the same. Pure.
import type { Finding } from '@backpack/command-line'
import type { AlarmCode } from '@backpack/coordinator/core'
import { shellWord } from '@backpack/system'
import type { ClusterStatus } from '../status/collect-status.js'

/** The subject of each check, and its message if there is no such alarm. */
const checks: readonly (readonly [string, readonly AlarmCode[], string])[] = [
  ['model', ['MODEL_PROBLEM', 'ZOOKEEPER_AWAY'], 'The cluster configuration can be read'],
  [
    'shards',
    ['SHARD_AWAY', 'NO_WRITABLE_SHARD'],
    'Every shard is readable, and at least one accepts uploads',
  ],
  ['stores', ['NODE_DOWN', 'NODE_NOT_READY'], 'Every store is reachable'],
  ['machines', ['COPIES_TOGETHER'], 'Copies of a photo are on different machines where possible'],
  ['clocks', ['CLOCK_DIFFERS', 'TIME_IN_FUTURE'], 'The clocks of the stores are synchronised'],
  ['replicators', ['NO_REPLICATOR'], 'Missing copies are being replicated'],
  ['releases', ['VERSIONS_MIXED'], 'All daemons of each kind run the same version'],
]

const states = { critical: 'fail', warning: 'warn', info: 'ok' } as const

export function judgeCondition({
  alarms,
  shards,
  servers,
}: Pick<ClusterStatus, 'alarms' | 'shards' | 'servers'>): Finding[] {
  // examineBackups() reports the alarms of backups, also for a stopped server.
  const known = new Set<string>([
    ...checks.flatMap(([, codes]) => codes),
    'BACKUP_LATE',
    'BACKUP_FAILING',
    'BACKUP_DAMAGED',
    'OBJECTS_VANISHED',
  ])
  const found = (check: string, isMeant: (code: string) => boolean) =>
    alarms.flatMap(({ code, severity, message: says, remedy }): Finding[] =>
      isMeant(code) ? [{ check, state: states[severity], says, remedy }] : [],
    )
  const findings = checks.flatMap(([check, codes, says]): Finding[] => {
    const wrong = found(check, (code) => (codes as readonly string[]).includes(code))
    return wrong.length > 0 ? wrong : [{ check, state: 'ok', says }]
  })
  return [...findings, judgeCopies(shards, servers), ...found('now', (code) => !known.has(code))]
}

/** The alarms of a stopped server would all have that one cause, except for an older copy of a disk. */
export function judgeStopped(
  directory: string,
  { alarms, problems, shards, servers }: ClusterStatus,
): Finding[] {
  const says = 'The server is not running, so its replicas, queue and alarms were not checked'
  return [
    { check: 'server', state: 'warn', says, remedy: `Start it: backpack start ${shellWord(directory)}` },
    ...alarms.flatMap(({ code, message, remedy }): Finding[] =>
      code === 'NODE_PUT_BACK' ? [{ check: 'stores', state: 'warn', says: message, remedy }] : [],
    ),
    ...problems.map((problem): Finding => ({ check: 'model', state: 'warn', says: problem })),
    judgeCopies(shards, servers),
  ]
}

function judgeCopies(shards: ClusterStatus['shards'], servers: ClusterStatus['servers']): Finding {
  const check = 'copies'
  const isServer = servers.some(({ directory }) => directory !== undefined)
  const remedy = isServer
    ? 'Add a copy on another machine: backpack disk add <URL of a `backpack serve`>'
    : 'Use shards of two stores, on two machines'
  const single = shards.filter(({ nodes }) => nodes.length < 2).map(({ id }) => id)
  if (single.length > 0) {
    const says = `There is no second copy of the photos in shard ${single.join(', ')}`
    const addDisk = 'Add a copy: backpack disk add <empty directory on another disk>'
    return { check, state: 'warn', says, remedy: isServer ? addDisk : remedy }
  }
  if (new Set(servers.map(({ url }) => new URL(url).hostname)).size > 1)
    return { check, state: 'ok', says: 'Every photo has a second copy' }
  const says = 'All stores are on one machine: if it fails, the photos are lost'
  return { check, state: 'warn', says, remedy }
}
