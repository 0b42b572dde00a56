// Checks the addresses of a machine before the cluster records them. Everything here throws START_REFUSED, and changes nothing.
import { addressListSchema, inspectRedis, type OwnMachine } from '@backpack/cluster-model'
import { ClusterError, type HostAndPort, isReachable, messageOf, showAddress } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { addAbortSignal } from 'node:stream'
import { connect, createServer } from 'node:net'
import { refuseStart } from '../directory/data-directory.js'
import { listenHostOf } from '../disks/local-stores.js'
import type { MemberOptions } from './member-options.js'

const probeMsMax = 5_000
const connectMsMax = 2_000

/** A name that does not resolve is a mistake, whereas a server that does not respond may not have been started yet. */
export async function checkNames({
  zookeeper,
  redis,
  advertise,
}: Omit<MemberOptions, 'redisAccess' | 'root'>): Promise<void> {
  const lists = { zookeeper: addressListSchema.parse(zookeeper), redis, advertise: [{ host: advertise }] }
  for (const [option, addresses] of Object.entries(lists))
    for (const { host } of addresses)
      await lookup(host).catch((error: unknown) =>
        refuseStart(
          `The name ${host} of --${option} is unknown: ${messageOf(error)}`,
          'Correct it, or add it to /etc/hosts.',
        ),
      )
  const local = redis.find(({ host }) => !isReachable(host))
  if (local !== undefined && isReachable(advertise))
    refuseStart(
      `The other machines cannot reach Redis at ${showAddress(local)}`,
      'Give --redis the same addresses on every machine, such as one:6379,two:6379.',
    )
}

/** Listens where the first store will, and checks that the advertised name leads there. */
export async function checkAdvertised({ host, firstPort: port }: Omit<OwnMachine, 'id'>): Promise<void> {
  const token = randomUUID()
  const server = createServer((socket) =>
    socket.on('error', () => undefined).end(token, () => socket.destroy()),
  )
  const advice = 'Give --advertise the name or address of this machine, as the other machines know it.'
  await once(server.listen({ host: listenHostOf(host), port }), 'listening').catch(
    (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRNOTAVAIL'
        ? refuseStart(`${host} is not an address of this machine`, advice)
        : refuseStart(
            `The stores cannot listen on port ${port}: ${error.message}`,
            'Stop the program that has the port, or choose another one with --store-port.',
          ),
  )
  const socket = addAbortSignal(AbortSignal.timeout(probeMsMax), connect({ host, port }))
  try {
    const [data] = await once(socket, 'data', { signal: AbortSignal.timeout(probeMsMax) }).catch(() => [])
    if (String(data) !== token)
      refuseStart(`${showAddress({ host, port })} does not lead to this machine`, advice)
  } finally {
    socket.on('error', () => undefined).destroy()
    await once(server.close(), 'close')
  }
}

/** Also true for a process that is paused, because the kernel accepts its connections. */
export async function isListening({ host, port }: HostAndPort): Promise<boolean> {
  const socket = connect({ host, port }).on('error', () => undefined)
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(connectMsMax) })
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}

/** Returns warnings. Throws QUEUE_AWAY if no server can be used. */
export async function checkRedis({
  redis,
  redisAccess,
}: Pick<MemberOptions, 'redis' | 'redisAccess'>): Promise<string[]> {
  const found = await Promise.all(
    redis.map(async (server) => ({
      name: showAddress(server),
      ...(await inspectRedis(server, redisAccess)),
    })),
  )
  const problems = found.flatMap((each) => ('problem' in each ? `Redis at ${each.name} ${each.problem}` : []))
  if (problems.length === redis.length) throw new ClusterError('QUEUE_AWAY', problems.join('; '))
  const risks = found.flatMap((each) =>
    'settings' in each && each.settings.length > 0
      ? `Redis at ${each.name} can lose tasks. Set ${each.settings.join(', ')}`
      : [],
  )
  return [...problems, ...risks]
}
