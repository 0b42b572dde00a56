// Records the options of a start, and says what the previous start did that this one does not.
import { resolve } from 'node:path'
import {
  type ClusterTree,
  type DroppedOption,
  readOwnBackupRecords,
  startOptionsPathOf,
  writeNode,
} from '@backpack/cluster-model'
import { type AlertUrls, alertVariables, redisAccessOptions } from '@backpack/command-line'
import { readImageSettings } from '@backpack/coordinator/internal'
import { messageOf } from '@backpack/protocol'
import { shellWord } from '@backpack/system'
import { startOptionTable } from './option-table.js'
import {
  optionIn,
  parseStartOptions,
  readStartOptions,
  startCommandOf,
  type StartOptions,
  valuesIn,
} from './start-options.js'

const unrecorded = new Set([
  // These belong to the machine, and a new server has a cluster secret of its own.
  'disk',
  'replica',
  'grow',
  'cluster-secret-file',
  // A backup of a member restores as a server.
  'advertise',
  'zookeeper',
  'root',
  'redis',
  ...Object.keys(redisAccessOptions),
  // The configuration has the present periods, which `backpack retention` may have changed.
  'keep-deleted',
  'erase-after',
  // These are secrets.
  'alert-url',
  'heartbeat-url',
])

/** The options that name a file which the server reads. */
export const fileOptions = [
  'buckets',
  'tls-cert',
  'tls-key',
  'backup-key-file',
  'alert-url-file',
  'alert-authorization-file',
  'heartbeat-url-file',
]

const pathOptions = new Set([...fileOptions, 'images-config', 'request-log', 'backup-to'])

/** A server that loses one of these looks healthy until it is too late, so that raises an alarm. */
const protectingOptions = ['backup-to', 'alert-url', 'heartbeat-url', 'images-config']

/** What the environment and the data directory have added to the command line. */
interface Resolved {
  readonly urls: AlertUrls
  readonly s3Domains: readonly string[]
  readonly bucket: string | undefined
  readonly isDrill: boolean
}

/** `given` has the checked arguments by their names in camel case. Undefined if the image configuration is invalid, which ends the start. */
export async function describeStart(
  given: unknown,
  { urls, s3Domains, bucket, isDrill }: Resolved,
): Promise<StartOptions | undefined> {
  const values: Record<string, unknown> = {
    ...(given as object),
    s3Domain: s3Domains,
    alertUrlFile: urls.alert?.file,
    heartbeatUrlFile: urls.heartbeat?.file,
  }
  const isOffSite = [values['backupTo']].flat().some(isOnS3)
  if (isOffSite) {
    values['s3Endpoint'] ??= process.env['AWS_ENDPOINT_URL'] || undefined
    values['s3Region'] ??= process.env['AWS_REGION'] || undefined
  }
  const options = Object.entries<{ type: string; default?: unknown }>(startOptionTable).flatMap(
    ([name, option]) => {
      const value = values[name.replace(/-(.)/g, (_dash, letter: string) => letter.toUpperCase())]
      if (unrecorded.has(name) || value === undefined || value === option.default) return []
      if (typeof value === 'boolean') return value ? { name } : []
      const isPath = (each: unknown) => pathOptions.has(name) && !(name === 'backup-to' && isOnS3(each))
      return [value]
        .flat()
        .map((each) => ({ name, value: isPath(each) ? resolve(String(each)) : String(each) }))
    },
  )
  const secrets = [
    ...(['alert', 'heartbeat'] as const).flatMap((kind) =>
      urls[kind] !== undefined && urls[kind].file === undefined ? alertVariables[kind] : [],
    ),
    ...(isOffSite ? ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'] : []),
    ...(isOffSite && values['backupKeyFile'] === undefined ? ['BACKPACK_BACKUP_KEY'] : []),
  ]
  const record: StartOptions = { format: 1, options, bucket, secrets, ...(isDrill && { isDrill }) }
  const file = optionIn(record, 'images-config')?.value
  if (file === undefined) return record
  return readImageSettings(file).then(
    (images) => ({ ...record, images }),
    () => undefined,
  )
}

/** Call it before the schedule of backups is set. `current` is undefined for a server that a program embeds. Returns warnings. */
export async function compareWithLastStart(
  tree: ClusterTree,
  { directory, current }: { readonly directory: string; readonly current: StartOptions | undefined },
): Promise<string[]> {
  const previous = current && parseStartOptions(await readStartOptions(tree))
  const warnings: string[] = []
  const scheduled = (await readOwnBackupRecords(tree)).flatMap(({ target, scheduledSinceMs }) =>
    scheduledSinceMs === undefined ? [] : target,
  )
  const [before, now] = [valuesIn(previous, 'backup-to'), valuesIn(current, 'backup-to')]
  const targets = before.join(' and ') || (previous?.formerTarget ?? scheduled.join(' and '))
  if (targets !== '' && now.length === 0)
    warnings.push(`This start lacks --backup-to, so the nightly backup to ${targets} has ended`)
  for (const target of now.length === 0 ? [] : before.filter((each) => !now.includes(each)))
    warnings.push(
      `The nightly backup to ${target} has ended. If that is intended, run \`backpack backup ${shellWord(directory)} ${shellWord(target)} --forget\``,
    )
  const dropped = featuresOf(previous).filter((option) => !featuresOf(current).includes(option))
  const variables = (previous?.secrets ?? []).filter((name) => current?.secrets.includes(name) !== true)
  const setting = variables.length === 0 ? '' : `set ${variables.join(', ')}, and `
  if (dropped.length > 0)
    warnings.push(
      `The previous start had ${dropped.join(', ')}, and this one does not. To start as before, ${setting}run \`${startCommandOf(directory, previous)}\`${tree.machine ? ' with the options of the cluster' : ''}`,
    )
  return warnings
}

/** Call it when the server is listening, so that a start that fails leaves the record alone. Returns warnings: a server must start on a full disk. */
export async function recordStart(tree: ClusterTree, current: StartOptions): Promise<string[]> {
  try {
    const dropped = findDropped(parseStartOptions(await readStartOptions(tree)), current)
    const record = dropped.length === 0 ? current : { ...current, dropped }
    await writeNode(tree, startOptionsPathOf(tree), Buffer.from(JSON.stringify(record)))
    return []
  } catch (error) {
    return [`The options of this start are not recorded for a takeover or restore: ${messageOf(error)}`]
  }
}

function findDropped(previous: StartOptions | undefined, current: StartOptions): DroppedOption[] {
  const earlier = protectingOptions
    .filter((name) => featuresOf(previous).includes(`--${name}`))
    .flatMap((name): DroppedOption[] => {
      const values = valuesIn(previous, name)
      return values.length === 0 ? [{ name }] : values.map((value) => ({ name, value }))
    })
  return [...(previous?.dropped ?? []), ...earlier].filter(
    ({ name }) => !featuresOf(current).includes(`--${name}`),
  )
}

function isOnS3(target: unknown): boolean {
  return String(target).startsWith('s3:')
}

/** The options whose absence the owner might not notice for a long time. */
export function featuresOf(record: StartOptions | undefined): string[] {
  const has = (name: string) => optionIn(record, name) !== undefined
  const hasUrl = (kind: keyof AlertUrls) =>
    has(`${kind}-url-file`) || record?.secrets.includes(alertVariables[kind])
  return [
    ...['public-read', 'backup-to', 'images-config', 'presets'].filter(has),
    ...(['alert', 'heartbeat'] as const).filter(hasUrl).map((kind) => `${kind}-url`),
  ].map((name) => `--${name}`)
}
