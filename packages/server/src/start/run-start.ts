// `backpack start`: its arguments, its environment and what it prints.
import { describePublicBucket, machinesOf, publicRightsOf } from '@backpack/cluster-model'
import {
  actAsOwner,
  alertArguments,
  exitCodes,
  imageArguments,
  imageOptionsOf,
  listenError,
  listenPortArgument,
  logLevelArgument,
  parseArguments,
  pathArgument,
  printNote,
  readAlertUrls,
  readClusterSecret,
  readSecretOf,
  runDaemon,
  s3DomainArgument,
  showName,
  storeArguments,
  storeSettingsOf,
  trustedProxyArgument,
  uploadArguments,
  uploadLimitsOf,
  usageError,
  workerCountOf,
  workersArgument,
  type AlertUrls,
  notifyOptionsOf,
} from '@backpack/command-line'
import { bucketNameRule, describeRetention, isBucketName, type Secret } from '@backpack/protocol'
import { anySignal, pollUntil, within } from '@backpack/system'
import { allowListWarning, describeCopies, describeSetupCode, layoutOf } from '@backpack/coordinator/internal'
import type { Core } from '@backpack/coordinator/core'
import { pino } from 'pino'
import * as z from 'zod'
import { schedulesOf } from '../backup/schedule-arguments.js'
import type { BackupSchedule } from '../backup/schedule.js'
import { isDrill } from '../directory/drill-marker.js'
import { warnOfSharedDisk } from '../disks/check-places.js'
import type { ServerAccess } from './server-options.js'
import { localUrlOf, type OnePortServer, openBucketsOf, serveOnePort } from './serve-one-port.js'
import { describeStart } from '../options/record-options.js'
import { memberOptionsOf, memberShape } from '../member/member-options.js'
import { alertAtOnce } from './alert-at-once.js'
import { IndexWait } from './index-wait.js'

/** The start message waits this long for the server to become ready. */
const readyWaitMs = 5_000
/** MinIO has the same limit. */
const secretKeyBytesMin = 8

const repeatable = z.preprocess((given) => [given ?? []].flat(), z.array(z.string().min(1, 'needs a value')))

const schema = z
  .object({
    directory: pathArgument,
    host: z.string().min(1, 'must be an address or host name'),
    port: listenPortArgument,
    tlsCert: pathArgument.optional(),
    tlsKey: pathArgument.optional(),
    publicRead: z.boolean(),
    buckets: pathArgument.optional(),
    s3Domain: s3DomainArgument,
    trustedProxy: trustedProxyArgument,
    allowForwarded: z.boolean(),
    encryptedDisks: z.boolean(),
    disk: repeatable,
    replica: repeatable,
    grow: repeatable.refine(
      (groups) => groups.every((group) => !group.split(',').includes('')),
      'has an empty place',
    ),
    clusterSecretFile: pathArgument.optional(),
    plainPort: listenPortArgument.optional(),
    storePort: listenPortArgument,
    ...memberShape,
    ...imageArguments,
    ...storeArguments,
    ...uploadArguments,
    ...alertArguments,
    workers: workersArgument,
    logLevel: logLevelArgument,
    requestLog: pathArgument.optional(),
  })
  .refine(
    ({ tlsCert, tlsKey }) => (tlsCert === undefined) === (tlsKey === undefined),
    '--tls-cert and --tls-key must be given together',
  )

export async function runStart(given: unknown, signal: AbortSignal): Promise<number> {
  const options = parseArguments(schema, given)
  const { directory, host, port, plainPort, storePort, tlsCert: certFile, tlsKey: keyFile = '' } = options
  const log = pino({ level: options.logLevel })
  const isSilent = isDrill(directory)
  const urls = isSilent ? { alert: undefined, heartbeat: undefined } : await readAlertUrls(options)
  const access = await readAccess(options)
  const member = await memberOptionsOf(options)
  actAsOwner(directory, options.disk)
  const settings = {
    directory,
    member,
    host,
    port,
    plainPort,
    storePort,
    log,
    tls: certFile === undefined ? undefined : { certFile, keyFile },
    workers: workerCountOf(options.workers),
    s3Domains: options.s3Domain,
    trustedProxies: options.trustedProxy,
    encryptedDisks: options.encryptedDisks,
    requestLog: options.requestLog,
    allowForwarded: options.allowForwarded,
    disks: options.disk,
    replicas: options.replica,
    growth: options.grow.map((group) => group.split(',')),
    // The two periods go into the configuration, where `backpack retention` can change them later.
    store: { ...storeSettingsOf(options), keepDeletedMs: undefined, eraseAfterMs: undefined },
    retention: { keepDeletedMs: options.keepDeleted, eraseAfterMs: options.eraseAfter },
    images: imageOptionsOf(options),
    limits: uploadLimitsOf(options),
    access,
    declaration: options.buckets === undefined ? undefined : { file: options.buckets },
    backups: isSilent ? [] : await schedulesOf(given, directory, signal),
    clusterSecret: await readClusterSecret(options.clusterSecretFile),
    ...notifyOptionsOf(urls),
    startOptions: await describeStart(given, {
      urls,
      s3Domains: options.s3Domain,
      bucket: access.bucket,
      isDrill: isSilent,
    }),
    onNote: printNote,
    onProgress: (line: string) => printNote(showName(line)),
    signal,
    onFatal: (error: Error) => {
      log.fatal({ err: error }, 'the server cannot continue')
      printNote(`The server is stopping after a fatal error: ${error.message}`)
      void exitAfterAlert(error, urls)
    },
  }
  const open = () =>
    serveOnePort(settings).catch((cause: unknown) => {
      throw listenError(cause, { host, port, areOptions: true })
    })

  // From the beginning, because `systemctl reload` must not end a server that is still opening its stores.
  let serving: OnePortServer | undefined
  process.on('SIGHUP', () => void serving?.reload())

  async function serve(server: OnePortServer): Promise<void> {
    serving = server
    const deadline = anySignal([signal, AbortSignal.timeout(readyWaitMs)])
    const isReady = await server.coordinator.whenReady({ signal: deadline }).then(
      () => true,
      () => false,
    )
    const shared = await warnOfSharedDisks(server)
    const { alarms = [] } = isReady
      ? {}
      : ((await within(readyWaitMs, (server.coordinator.core as Core).status.alarms.look()).catch(
          () => undefined,
        )) ?? {})
    const waits = alarms.filter(({ code }) => code === 'COPY_OUTDATED')
    if (signal.aborted) return
    announce(
      { ...server, warnings: [...shared, ...server.warnings] },
      { ...settings, urls },
      options.allowForwarded || options.s3Domain.length > 0,
    )
    for (const { message, remedy } of waits) printNote(`Not ready yet: ${showName(message)}. ${remedy}`)
    if (!isReady && waits.length === 0)
      printNote(
        'Not ready yet: a store is unreachable, or is building its name index. /-/ready reports when the server is ready.',
      )
    if (!isReady) void followUntilReady(server, signal)
    server.coordinator.onAlarms(({ begun, ended }) => {
      for (const { message, remedy } of begun) printNote(`Problem: ${showName(message)}. ${remedy}`)
      for (const { message } of ended) printNote(`Resolved: ${showName(message)}.`)
    })
  }

  return runDaemon(
    { log, open, serve, close: (server) => server.close(), finishing: 'finishing the requests in progress' },
    signal,
  )
}

/** Reports the builds of name indexes while they move. After that, the alarms take over. Never rejects. */
async function followUntilReady(server: OnePortServer, stopped: AbortSignal): Promise<void> {
  using wait = new IndexWait(server)
  const { readiness } = (server.coordinator.core as Core).status
  const signal = anySignal([stopped, wait.deadline.signal])
  const isReady = await pollUntil(() => readiness.isReady(), { everyMs: 1_000, signal }).catch(() => false)
  if (isReady) printNote('The server is ready.')
}

let isExiting = false

async function exitAfterAlert(error: Error, urls: AlertUrls): Promise<void> {
  if (isExiting) return
  isExiting = true
  await alertAtOnce(`The server is stopping after a fatal error: ${error.message}`, notifyOptionsOf(urls))
  process.exit(exitCodes.internal)
}

async function readAccess({ publicRead }: z.output<typeof schema>): Promise<ServerAccess> {
  const accessKey = (await readVariable('BACKPACK_ACCESS_KEY', 'access key', 1))?.reveal()
  const secretKey = await readVariable('BACKPACK_SECRET_KEY', 'secret key', secretKeyBytesMin)
  if ((accessKey === undefined) !== (secretKey === undefined))
    throw usageError('BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY must be set together, but only one is set.')
  const bucket = process.env['BACKPACK_BUCKET'] || undefined
  if (bucket !== undefined && !isBucketName(bucket))
    throw usageError(`BACKPACK_BUCKET: must have ${bucketNameRule}`)
  return {
    key: accessKey === undefined || secretKey === undefined ? undefined : { accessKey, secretKey },
    bucket,
    publicRead,
    onChange: (sentence) => printNote(showName(sentence)),
  }
}

function readVariable(name: string, noun: string, bytesMin: number): Promise<Secret | undefined> {
  const environment = process.env[name] || undefined
  const file = process.env[`${name}_FILE`] || undefined
  if (environment !== undefined && file !== undefined)
    throw usageError(`Set ${name} or ${name}_FILE, not both.`)
  return readSecretOf({ file, environment, noun, bytesMin })
}

function announce(
  server: OnePortServer,
  {
    directory,
    backups,
    workers,
    urls,
  }: { directory: string; workers: number; backups: readonly BackupSchedule[]; urls: AlertUrls },
  servesOthers: boolean,
): void {
  const { url, plainUrl, setupCode, coordinator, retention, warnings, queuedAtStart } = server
  const { snapshot } = coordinator
  const near = localUrlOf(url)
  const [bucket] = snapshot.buckets.keys()
  const open = openBucketsOf(snapshot)
  printNote(`Serving ${directory} at ${url} (S3 and variants)`)
  if (workers > 1) printNote(`Workers: ${workers}`)
  printNote(
    `Buckets: ${[...snapshot.buckets.keys()].slice(0, 10).join(', ') || 'none'}${snapshot.buckets.size > 10 ? ', and more' : ''}`,
  )
  announceCopies(server, directory)
  printNote(`${describeRetention(retention)}.`)
  for (const backup of backups) {
    const time = [backup.at.hour, backup.at.minute].map((part) => String(part).padStart(2, '0')).join(':')
    printNote(`Backing up to ${backup.target} every day at ${time}.`)
  }
  if (urls.alert !== undefined) printNote('Alerts are on. `backpack alarm test` checks that they arrive.')
  if (urls.heartbeat !== undefined) printNote('The heartbeat is on.')
  if (queuedAtStart > 0) printNote(`Copies still queued from the previous run: ${queuedAtStart}`)
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
  for (const each of snapshot.buckets.values()) {
    const rights = each.access === 'open' ? [] : publicRightsOf(each)
    if (rights.length > 0) printNote(showName(describePublicBucket(each.name, rights)))
  }
  const unrestricted = coordinator.allowsAnyVariant ? allowListWarning(snapshot, { servesOthers }) : undefined
  if (unrestricted !== undefined) printNote(`Warning: ${unrestricted.says}. ${unrestricted.remedy}.`)
  if (!snapshot.requiresKeys)
    printNote(
      `No key is set, so ${servesOthers ? 'every client of a proxy may read, write and delete everything' : 'the server is open to every program on this machine'}. BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY set one.`,
    )
  if (open.length > 0)
    printNote(
      `Try it: curl -T cat.jpg ${near}/${open[0]}/cat.jpg && curl -o small.jpg '${near}/${open[0]}/cat.jpg?w=400'`,
    )
  else if (bucket !== undefined) printNote(`Try it: aws s3 cp cat.jpg s3://${bucket}/ --endpoint-url ${near}`)
  if (plainUrl !== undefined) printNote(`Plain API: ${plainUrl}`)
  printNote(`Console: ${near}/-/ui${snapshot.requiresKeys ? ' (sign in with a key)' : ''}`)
  const setup = describeSetupCode(snapshot, setupCode)
  if (setup !== undefined) printNote(setup)
  printNote('Ctrl-C stops it.')
}

function announceCopies(
  { coordinator, copies, lostShards, canBecomeReady }: OnePortServer,
  directory: string,
): void {
  const layout = layoutOf(coordinator.snapshot, directory)
  const placesOf = (shard: string) =>
    layout
      .get(shard)
      ?.map(({ place }) => place)
      .join(', ')
  const missing = copies.flatMap(({ place, problem }) => (problem === undefined ? [] : place))
  const [only = ''] = layout.keys()
  if (layout.size === 1) printNote(`${describeCopies(layout, missing)}: ${placesOf(only)}`)
  else {
    printNote(`${describeCopies(layout, missing)}, in ${layout.size} shards:`)
    for (const shard of layout.keys()) printNote(`  Shard ${shard}: ${placesOf(shard)}`)
  }
  if (coordinator.tree.machine !== undefined)
    printNote(
      `Machines of the cluster: ${machinesOf(coordinator.snapshot)
        .map(({ host }) => host)
        .join(', ')}`,
    )
  for (const { shard, problem } of copies) {
    const rest =
      lostShards.includes(shard) || (!canBecomeReady && lostShards.length === 0)
        ? ''
        : ' The other copies are served until it returns.'
    if (problem !== undefined) printNote(`Warning: ${problem}.${rest}`)
  }
  for (const shard of lostShards)
    printNote(
      `Warning: no copy of shard ${shard} is available, so its photos and all listings fail with 503. Mount one of its disks. ` +
        'If all are lost, run `backpack disk replace <disk> <empty directory> --force` for each, and then `backpack rewind BUCKET --to now --from-backup TARGET`.',
    )
}

async function warnOfSharedDisks({ copies }: OnePortServer): Promise<string[]> {
  const running = copies.filter(({ problem }) => problem === undefined)
  const shards = [...new Set(running.map(({ shard }) => shard))]
  const warnings = shards.map((id) => warnOfSharedDisk(running.filter(({ shard }) => shard === id)))
  return (await Promise.all(warnings)).flat()
}
