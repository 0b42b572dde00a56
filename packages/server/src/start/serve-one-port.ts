// Opens a server and its ports, for `backpack start` and startBackpack().
import { type ClusterSnapshot, FileTree, localHost, readCluster } from '@backpack/cluster-model'
import { readCertificate } from '@backpack/http-server'
import { codeOf, isReachable, messageOf } from '@backpack/protocol'
import { checkImages, serveWithWorkers } from '@backpack/coordinator/internal'
import { manualPage, sleep } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles, readMember, refuseStart } from '../directory/data-directory.js'
import { isDrill } from '../directory/drill-marker.js'
import { checkFirstStart, checkPort } from './check-first-start.js'
import { type OpenServer, openServer } from './open-server.js'
import type { ServerOptions } from './server-options.js'
import type { MemberOptions } from '../member/member-options.js'

const unknownAddressMsMax = 30_000
const retryMs = 500
/** Replaces the options by which a drill could reach what its original uses. */
const silence = {
  alertUrl: undefined,
  heartbeatUrl: undefined,
  backups: [],
  replicas: [],
  requestLog: undefined,
}
const drillWarning =
  'This server is a drill. It has no events, alerts, heartbeat, backups, replicas or request log, whatever its options'

export interface OnePortOptions extends ServerOptions {
  readonly host: string
  readonly port: number
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined
  /** How many processes serve the port. Default: 1, which is this one. */
  readonly workers?: number | undefined
  /** Undefined: the plain API is off. */
  readonly plainPort?: number | undefined
  /** Serves what needs no key also if a proxy forwards it for a client on another machine. Default: false. */
  readonly allowForwarded?: boolean | undefined
  readonly heartbeatUrl?: string | undefined
}

export interface OnePortServer extends OpenServer {
  /** Without a trailing slash. */
  readonly url: string
  readonly plainUrl: string | undefined
  readonly setupCode: string | undefined
  /** Reads the certificate again. */
  readonly reload: () => Promise<void>
}

/** Resolves when the ports are open, which can be before the server is ready. Throws the errors of openServer() and listen(2). */
export async function serveOnePort(given: OnePortOptions): Promise<OnePortServer> {
  const isSilent = isDrill(given.directory)
  const options = isSilent ? { ...given, ...silence } : given
  const { directory, host, port, tls, plainPort, access, member, workers = 1 } = options
  const needsKey = isReachable(host) && access?.key === undefined
  if (needsKey && member === undefined && readMember(directory) === undefined)
    refuseOpenServer(host, await readModel(directory))
  if (!existsSync(join(directory, dataFiles.model))) {
    await checkEndpoints(options)
    await checkFirstStart(options)
  }
  if (options.images !== undefined) await checkImages(options.images)
  // Only the start that creates a cluster adds the key of its options.
  const checkAccess = (model: ClusterSnapshot | undefined) => {
    const joins = model !== undefined && readMember(directory)?.cluster === undefined
    if (needsKey || (isReachable(host) && joins)) refuseOpenServer(host, model)
  }
  const server = await (member === undefined
    ? openServer(options)
    : openWhenReachable({ ...options, member, checkAccess }))
  try {
    const { coordinator } = server
    // The key of the options may have been revoked.
    if (isReachable(host)) refuseOpenServer(host, coordinator.snapshot)
    const guard = { localHostsOnly: true, localClientsOnly: options.allowForwarded !== true }
    const address = { host, port, ...guard, strictImages: true, ...(tls && { tls }) }
    // The main port opens last, because a script that finds it ready may use the other one at once.
    const plain =
      plainPort === undefined ? undefined : await coordinator.listen({ host, port: plainPort, ...guard })
    const combined =
      workers === 1
        ? await coordinator.listenCombined(address)
        : await serveWithWorkers(coordinator, workers, {
            ...server.workerSettings,
            combined: address,
          })
    if (plain === undefined) await coordinator.listenAdmin({ host: localHost, port: 0, ...guard })
    const warnings = [
      ...(isSilent ? [drillWarning] : []),
      ...server.warnings,
      ...(await server.completeStart()),
    ]
    coordinator.notify(options)
    const url = combined.url.replace(/\/$/, '')
    return {
      ...server,
      warnings,
      url,
      plainUrl: plain?.url,
      setupCode: combined.setupCode,
      reload: () => combined.reload(),
    }
  } catch (error) {
    // The changes that they report have been made, so the next start may not repeat them.
    for (const warning of server.warnings) options.onNote?.(`Warning: ${warning}.`)
    await server.close()
    throw error
  }
}

/** A member waits without a limit at the address at which it has found its cluster before. Any other address may be a mistake. */
async function openWhenReachable(
  options: ServerOptions & { readonly member: MemberOptions },
): Promise<OpenServer> {
  const { directory, member, onNote, signal } = options
  const { cluster, zookeeper } = readMember(directory) ?? {}
  const isKnown = cluster !== undefined && zookeeper === member.zookeeper
  const deadlineMs = performance.now() + unknownAddressMsMax
  let said = ''
  while (true) {
    try {
      return await openServer(options)
    } catch (error) {
      const code = codeOf(error)
      if (code === 'TREE_REFUSED')
        refuseStart(
          'The cluster secret differs from the one that ZooKeeper admits',
          `Copy the secret of another machine to this one. If this is another cluster, check --zookeeper and --root. If the secret is lost, see ${manualPage('machines/security.md')}`,
        )
      if (code !== 'TREE_AWAY' && code !== 'QUEUE_AWAY') throw error
      const [service, option] = code === 'TREE_AWAY' ? ['ZooKeeper', '--zookeeper'] : ['Redis', '--redis']
      if ((!isKnown || code === 'QUEUE_AWAY') && performance.now() >= deadlineMs)
        refuseStart(messageOf(error).replace(/\.$/, ''), `Start ${service}, or correct ${option}.`)
      if (said !== service) onNote?.(`Waiting for ${service}: ${messageOf(error)}`)
      said = service
      await sleep(retryMs, { signal })
    }
  }
}

/** The first start decides where the photos are stored, so one that cannot listen must write nothing. */
async function checkEndpoints({ host, port, plainPort, tls }: OnePortOptions): Promise<void> {
  if (tls !== undefined)
    await readCertificate(tls).catch((error: unknown) =>
      refuseStart(messageOf(error), 'Check --tls-cert and --tls-key.'),
    )
  await checkPort(host, port)
  await checkPort(host, plainPort)
}

export function openBucketsOf({ buckets }: Pick<ClusterSnapshot, 'buckets'>): string[] {
  return [...buckets.values()].filter(({ access }) => access === 'open').map(({ name }) => name)
}

function refuseOpenServer(host: string, model: ClusterSnapshot | undefined): void {
  if (model?.requiresKeys !== true) {
    refuseStart(
      `This server has no key, so it listens only on loopback, and not on ${host}`,
      'Set BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY, such as `openssl rand -hex 32` prints, or leave out --host.',
    )
  }
  const open = openBucketsOf(model)
  if (open.length === 0) return
  refuseStart(
    `Anyone who can reach ${host} could write to ${open.join(', ')}`,
    `Give each bucket a key: backpack key create <name> --bucket ${open[0]}`,
  )
}

/** Undefined before the first start. */
async function readModel(directory: string): Promise<ClusterSnapshot | undefined> {
  const path = join(directory, dataFiles.model)
  if (!existsSync(path)) return undefined
  const tree = await FileTree.open({ path })
  try {
    return await readCluster(tree)
  } catch (error) {
    if (codeOf(error) === 'MODEL_MISSING') return undefined
    throw error
  } finally {
    await tree.close()
  }
}

/** The URL at which this machine reaches a listener, also one on all addresses. */
export function localUrlOf(url: string): string {
  return url.replace(/\/\/(?:0\.0\.0\.0|\[::\]):/, `//${localHost}:`)
}
