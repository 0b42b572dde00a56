// What `backpack migrate` writes to ZooKeeper, and the commands that it prints. Pure.
import {
  type ClusterSnapshot,
  type ModelNodes,
  type OwnMachine,
  parseServerUrl,
  type ServerNode,
  treePaths,
} from '@backpack/cluster-model'
import { usageError } from '@backpack/command-line'
import { type HostAndPort, isReachable, showAddress, urlOf } from '@backpack/protocol'
import { shellWord } from '@backpack/system'
import { resolve } from 'node:path'
import { defaultFirstPort } from '../member/member-options.js'

export interface MovedStore extends HostAndPort {
  readonly id: string
  readonly path: string
  readonly storeUuid: string | undefined
  /** Set if the server becomes a member, and keeps running the store. */
  readonly machine?: ServerNode['machine']
}

/** `given` are the values of --store: `PATH=URL`, `ID=URL`, or only the URL if there is one local store. Throws a usage error. */
export function placeStores(
  { servers }: ClusterSnapshot,
  directory: string,
  given: readonly string[],
): MovedStore[] {
  const local = [...servers.values()].flatMap(({ id, localDirectory, storeUuid }) =>
    localDirectory === undefined ? [] : [{ id, storeUuid, path: resolve(directory, localDirectory) }],
  )
  const examples = local.map(
    ({ id, path }, at) => `  --store ${id}=http://<this machine>:${10_001 + at}   for ${path}`,
  )
  const fail = (problem: string) =>
    usageError(
      [
        `--store: ${problem}. Each local store needs the address of its \`backpack serve\`:`,
        ...examples,
      ].join('\n'),
    )
  const addresses = new Map<string, HostAndPort>()
  const taken = new Set(
    [...servers.values()].flatMap(({ url, localDirectory }) => (localDirectory === undefined ? [url] : [])),
  )
  for (const text of given) {
    const [, name = local.length === 1 ? local[0]?.id : undefined, url = ''] =
      /^(?:([^=]+)=)?(.*)$/s.exec(text) ?? []
    const id = local.find((each) => each.id === name || each.path === resolve(name ?? ''))?.id
    const address = parseServerUrl(url)
    if (id === undefined) throw fail(`${text} names no local store`)
    if (address === undefined || address.tls === true || ['0.0.0.0', '::'].includes(address.host))
      throw fail(`${url} is not http://host:port with the name of a machine`)
    if (addresses.has(id)) throw fail(`store ${id} is given twice`)
    if (taken.has(urlOf(address))) throw fail(`${url} is the address of another store`)
    taken.add(urlOf(address))
    addresses.set(id, address)
  }
  return local.map((store) => {
    const address = addresses.get(store.id)
    if (address === undefined) throw fail(`store ${store.id} has no address`)
    return { ...store, ...address }
  })
}

/** For a server that becomes a member. Throws a usage error unless it has a copy of every shard. */
export function placeOnMember(
  { servers, shards }: ClusterSnapshot,
  directory: string,
  { cluster, machine }: { readonly cluster: string; readonly machine: OwnMachine },
): MovedStore[] {
  const lacking = [...shards.values()].find(({ nodes }) =>
    nodes.every(({ localDirectory }) => localDirectory === undefined),
  )
  if (lacking !== undefined)
    throw usageError(
      `Every machine holds every shard, so first run: backpack disk add <directory> --shard ${lacking.id}`,
    )
  const local = [...servers.values()].flatMap(({ localDirectory, ...node }) =>
    localDirectory === undefined ? [] : { ...node, localDirectory },
  )
  return local.map(({ id, storeUuid, localDirectory }, at) => ({
    id,
    storeUuid,
    path: resolve(directory, localDirectory),
    host: machine.host,
    port: machine.firstPort + at,
    machine: { cluster, id: machine.id, directory: localDirectory },
  }))
}

/** The command for this machine, and one for each machine with replicas. `start` is the last one of the server. */
export function memberCommands(
  { servers }: ClusterSnapshot,
  { start, otherStart, machine, zookeeper, root, redis, redisOptions }: MemberSteps,
): string[] {
  const cluster = [
    '--zookeeper',
    zookeeper,
    '--root',
    root,
    '--redis',
    redis.map(showAddress).join(),
    ...redisOptions,
  ]
  const words = (...all: string[]) => all.map(shellWord).join(' ')
  const port = machine.firstPort === defaultFirstPort ? [] : ['--store-port', String(machine.firstPort)]
  const replicas = [...servers.values()].filter(({ localDirectory }) => localDirectory === undefined)
  const others = [...new Set(replicas.map(({ host }) => host))].map((host) => {
    const disks = replicas
      .filter((node) => node.host === host)
      .map(({ port }) => `--disk DIRECTORY-OF-PORT-${port}`)
    return `${otherStart} ${disks.join(' ')} --cluster-secret-file SECRET-FILE ${words('--advertise', host, ...cluster)}`
  })
  return [`${start} ${words('--advertise', machine.host, ...port, ...cluster)}`, ...others]
}

interface MemberSteps extends Pick<NextSteps, 'zookeeper' | 'root' | 'redisOptions'> {
  readonly start: string
  /** The same without the backups, for which each machine needs a target of its own. */
  readonly otherStart: string
  readonly machine: OwnMachine
  readonly redis: readonly HostAndPort[]
}

/** Server ids and store UUIDs stay, because queued tasks and signatures name them. */
export function migratedNodes(
  nodes: ModelNodes,
  {
    stores,
    queueKey,
    redis,
  }: { stores: readonly MovedStore[]; queueKey: string; redis: readonly HostAndPort[] },
): ModelNodes {
  const addressOf = ({ host, port }: HostAndPort) => ({ host, port: String(port) })
  const servers = Object.entries(
    JSON.parse(nodes[treePaths.serversMap] ?? '{}') as Record<string, object>,
  ).map(([id, entry]) => {
    const store = stores.find((each) => each.id === id)
    return [
      id,
      { ...entry, local: undefined, ...(store && { ...addressOf(store), machine: store.machine }) },
    ] as const
  })
  return {
    ...nodes,
    [treePaths.serversMap]: JSON.stringify(Object.fromEntries(servers)),
    [treePaths.queue]: JSON.stringify({ key: queueKey, servers: redis.map(addressOf) }),
  }
}

export interface NextSteps {
  readonly stores: readonly MovedStore[]
  readonly zookeeper: string
  readonly root: string
  readonly secretFile: string | undefined
  readonly redisOptions: readonly string[]
  readonly requiresKeys: boolean
}

export function nextCommands({
  stores,
  zookeeper,
  root,
  secretFile,
  redisOptions,
  requiresKeys,
}: NextSteps): string[] {
  const secret = secretFile === undefined ? [] : ['--cluster-secret-file', secretFile]
  const closed = secretFile === undefined ? [] : ['--refuse-unsigned-reads']
  const combined = `${requiresKeys ? '0.0.0.0' : '127.0.0.1'}:12002`
  return [
    ...stores.map(({ path, host, port }) => [
      'backpack',
      'serve',
      path,
      '--host',
      host,
      '--port',
      String(port),
      ...secret,
      ...closed,
    ]),
    ['backpack-replicator', zookeeper, root, ...secret, ...redisOptions],
    [
      'backpack-coordinator',
      zookeeper,
      root,
      '127.0.0.1',
      '12001',
      '--combined',
      combined,
      ...secret,
      ...redisOptions,
    ],
  ].map((words) => words.map(shellWord).join(' '))
}

export function addressWarnings(
  stores: readonly MovedStore[],
  { servers }: ClusterSnapshot,
  hasSecret: boolean,
): string[] {
  const hasRemoteStore = [...servers.values()].some(({ host }) => isReachable(host))
  return stores.flatMap(({ id, host }) => {
    if (isReachable(host))
      return hasSecret
        ? []
        : [`store ${id} has no cluster secret, so anyone who can reach ${host} can change its photos`]
    return hasRemoteStore ? [`daemons on other machines cannot reach store ${id} at ${host}`] : []
  })
}
