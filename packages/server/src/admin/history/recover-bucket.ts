// Brings a removed bucket back, as the first step of its rewind.
import { confirmEdits, processActor, recoverBucket, type RemovedBucket } from '@backpack/cluster-model'
import { CliError, printNote } from '@backpack/command-line'
import { isNamespaceFor } from '@backpack/protocol'
import type { Core } from '@backpack/coordinator/core'
import { formatLocalTime } from '@backpack/system'
import { commandText } from '../command-text.js'
import type { CoreArguments } from '../cluster-options.js'

export interface Recovery {
  readonly removed: RemovedBucket
  /** The name under which it returns. */
  readonly name: string
  /** Whether an empty bucket of that name is removed first. */
  readonly replaces: boolean
}

const suffix = '-recovered'
const nameLengthMax = 63

/**
 * Changes nothing. If the name is in use again, the bucket returns under another one. Its objects are never copied into the later
 * bucket, whose keys and public access were not meant for them. Throws CliError and EDIT_REFUSED.
 */
export async function planRecovery(
  core: Core,
  removed: RemovedBucket,
  wanted: string | undefined,
): Promise<Recovery> {
  const { buckets } = core.snapshot()
  const name = wanted ?? freeName(removed.name, (each) => buckets.has(each))
  const replaces = buckets.has(name) && (name === removed.name || isNamespaceFor(name, removed.namespace))
  if (replaces && (await core.bucket(name).list({ limit: 1 })).photos.length > 0) throw notEmpty(name)
  const request = { removed }
  const tried = replaces ? freeName(name, (each) => buckets.has(each)) : name
  await recoverBucket(core.tree, { ...request, name: tried }, { dryRun: true })
  return { removed, name, replaces }
}

export function describeRecovery({ removed, name, replaces }: Recovery, isNameTaken: boolean): string[] {
  const state =
    removed.privacy?.objectAcls === undefined
      ? `the private bucket ${name}, without its keys, public access and rules`
      : `the bucket ${name}, without its keys and rules. It keeps its object ACLs, so its public objects return as public`
  const lines = [
    `Bucket ${removed.name} was removed at ${formatLocalTime(removed.removedAtMs)}. It returns as ${state}.`,
  ]
  if (replaces)
    lines.push(`The present bucket ${name}, which is empty, is removed with its keys and settings.`)
  else if (isNameTaken)
    lines.push(
      `The present bucket ${removed.name} stays as it is. If it is empty, --as ${removed.name} replaces it.`,
    )
  return lines
}

/** Resolves when the daemons and this core serve the bucket. */
export async function recover(
  core: Core,
  { removed, name, replaces }: Recovery,
  signal: AbortSignal,
): Promise<void> {
  const actor = processActor('command')
  if (replaces && (await core.bucket(name).remove(actor)) !== 'removed') throw notEmpty(name)
  const request = { removed, name }
  const { warnings } = await recoverBucket(core.tree, request, { signal, actor })
  for (const warning of [...warnings, ...(await confirmEdits(core.tree, { signal }))])
    printNote(`Warning: ${warning}.`)
}

/** It advises public access only for a bucket that is known to have had no private object. */
export function describeGranting(args: CoreArguments, { name, removed: { privacy } }: Recovery): string[] {
  const hasAcls = privacy?.objectAcls !== undefined
  const lines = [
    `Bucket ${name} ${hasAcls ? 'has its object ACLs' : 'is private'}, and no key can use it yet. To create a key for it, or to admit one that you have:`,
    `  ${commandText(args, ['key', 'create', 'NAME', '--bucket', name])}`,
    `  ${commandText(args, ['bucket', 'allow', name, 'KEY', '--write', '--token-file', 'SECRET_FILE'])}`,
  ]
  if (privacy === undefined)
    lines.push(
      'An earlier version has not recorded which of its objects were private. Public access for the bucket would include them.',
    )
  else if (privacy.wasPublic)
    lines.push(
      'To let anybody read its objects by name:',
      `  ${commandText(args, ['bucket', 'allow', name, '*'])}`,
    )
  else if (!hasAcls) lines.push('It was not wholly public before, so grant only the access that it had.')
  return lines
}

function freeName(name: string, isTaken: (name: string) => boolean): string {
  let candidate = name
  for (let number = 1; isTaken(candidate); number++) {
    const end = number === 1 ? suffix : `${suffix}-${number}`
    candidate = name.slice(0, nameLengthMax - end.length).replace(/\.$/, '') + end
  }
  return candidate
}

function notEmpty(name: string): CliError {
  return new CliError(`The present bucket ${name} is not empty or is in use, so it cannot be replaced.`, {
    advice: 'Choose another name with --as.',
  })
}
