// Tells the owner before an import, a move or an export ignores ACLs, or finds none.
import {
  type ClusterTree,
  describeRights,
  matchesPattern,
  type NamedBucket,
  normalKeyOf,
  objectAclsWords,
  type PublicRight,
  publicRightsOf,
  readCluster,
} from '@backpack/cluster-model'
import { CliError, printNote, showName, requireConsent } from '@backpack/command-line'
import { messageOf } from '@backpack/protocol'
import { anySignal, countOf } from '@backpack/system'
import { DirectorySource, type Source, type SourceOptions } from '@backpack/transfer'
import type { OtherSide } from './other-side.js'

const examplesMax = 3
/** The ACL of each object in S3 costs requests, and a site waits while its move begins. */
const sample = { objectsMax: 20, timeoutMs: 10_000 }
const readingKinds: readonly PublicRight['kind'][] = ['write', 'read', 'kept', 'variants']

export interface AclWarning {
  /** Sentences without the last full stop. */
  readonly text: string
  /** Whether private objects may become readable. */
  readonly opens: boolean
}

interface Arrival {
  readonly bucket: NamedBucket
  readonly options: Pick<SourceOptions, 'prefix' | 'acls' | 'public'>
  /** Whether the source is S3, and is read with a key. Without one, all its objects are public. */
  readonly hasKey: boolean
  /** For a move that began before the bucket had ACLs, and whose files were kept public. */
  readonly isKept?: boolean
  readonly signal: AbortSignal
}

interface Asking {
  readonly json: boolean
  readonly yes?: boolean | undefined
  /** The target as the warnings saw it. A yes counts only if its access and its origin are still the same. */
  readonly target?: { readonly tree: ClusterTree; readonly bucket: NamedBucket } | undefined
}

/** For an import or a move. Changes nothing. */
export async function warnOfArrival(
  source: Pick<Source, 'entries'>,
  arrival: Arrival,
): Promise<AclWarning[]> {
  const { bucket, options, hasKey, signal } = arrival
  if (options.acls === true) {
    const lack = await describeLackOfAcls(source, signal)
    return lack === undefined ? [] : [{ text: `${lack}. --public makes all objects public`, opens: false }]
  }
  // Every object arrives as private, which the commands say for any source.
  if (bucket.objectAcls !== undefined && options.public !== true && arrival.isKept !== true) return []
  if (source instanceof DirectorySource) return warnOfExported(source, arrival)
  if (!hasKey) return []
  const prefix = normalKeyOf(bucket, options.prefix ?? '')
  const rights = rightsOnArrival(arrival).filter(
    ({ patterns }) => matchesPattern(patterns, prefix) || patterns.some((each) => each.startsWith(prefix)),
  )
  if (rights.length > 0) return [exposure('Objects that are private at the source', rights, arrival)]
  return [closure('Objects that are public at the source', arrival)]
}

export function warnOfExport({ objectAcls }: NamedBucket, { kind }: OtherSide): AclWarning[] {
  if (objectAcls === undefined) return []
  const opens = kind !== 'directory'
  const text = opens
    ? 'This export drops the ACLs, so private objects will become readable if the target is public, and public ones private if it is not. An export to a directory keeps the ACLs'
    : 'The export includes any private objects, so do not publish its directory. `import --acls` restores the ACLs'
  return [{ text, opens }]
}

/** Asks if private objects may become readable. Returns the texts that the owner has yet to see. Throws like requireConsent(). */
export async function askOfAcls(
  warnings: readonly AclWarning[],
  { json, yes, target }: Asking,
  signal: AbortSignal,
): Promise<string[]> {
  const texts = warnings.map(({ text }) => showName(text))
  if (yes === true || !warnings.some(({ opens }) => opens)) return texts
  await requireConsent(texts, { json }, signal)
  if (target !== undefined) await requireUnchanged(target.tree, target.bucket)
  return []
}

async function requireUnchanged(tree: ClusterTree, before: NamedBucket): Promise<void> {
  const now = (await readCluster(tree)).buckets.get(before.name)
  const stateOf = (bucket: NamedBucket) =>
    JSON.stringify([publicRightsOf(bucket), bucket.origin?.changedAtMs])
  if (now === undefined || stateOf(now) !== stateOf(before))
    throw new CliError(`Somebody changed bucket ${before.name} while this command waited for your answer.`, {
      advice: 'This command has changed nothing. Run it again.',
    })
}

/** Like askOfAcls(), for a command whose report has no warnings. */
export async function announceAcls(
  warnings: readonly AclWarning[],
  args: Asking,
  signal: AbortSignal,
): Promise<void> {
  for (const text of await askOfAcls(warnings, args, signal)) printNote(`Warning: ${text}.`)
}

async function describeLackOfAcls(
  source: Pick<Source, 'entries'>,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (source instanceof DirectorySource)
    return (await source.hasAcls())
      ? undefined
      : 'The directory has no ACLs, so with --acls every object will be private'
  const inTime = anySignal([signal, AbortSignal.timeout(sample.timeoutMs)])
  let count = 0
  try {
    for await (const entry of source.entries()) {
      if (entry.kind !== 'item') continue
      if ((await entry.load?.(inTime, { isHeadOnly: true }))?.attributes?.isPublic === true) return undefined
      if (++count === sample.objectsMax) break
    }
  } catch (error) {
    signal.throwIfAborted()
    return `The ACLs of the source could not be read: ${messageOf(error)}`
  }
  if (count === 0) return undefined
  return `The source may have no ACLs: a sample of ${countOf(count, 'object')} has no public one. Objects that only a bucket policy makes public, as in MinIO, will be private`
}

async function warnOfExported(source: DirectorySource, arrival: Arrival): Promise<AclWarning[]> {
  const rights = rightsOnArrival(arrival)
  const [opened, closed] = [new Examples(), new Examples()]
  for await (const { name, isPublic } of source.acls()) {
    arrival.signal.throwIfAborted()
    const matching = rights.filter(({ patterns }) =>
      matchesPattern(patterns, normalKeyOf(arrival.bucket, name)),
    )
    if (!isPublic && matching.length > 0) opened.add(name)
    if (isPublic && matching.every(({ kind }) => kind === 'variants')) closed.add(name)
  }
  return [
    ...(opened.count === 0 ? [] : [exposure(opened.describe('private object'), rights, arrival)]),
    ...(closed.count === 0 ? [] : [closure(closed.describe('public object'), arrival)]),
  ]
}

/** How strangers can read an arriving object, whatever its ACL was. */
function rightsOnArrival({ bucket, options }: Arrival): PublicRight[] {
  if (options.public === true)
    return [{ kind: 'read', patterns: ['*'], text: 'read what arrives with --public' }]
  return publicRightsOf(bucket).filter(({ kind }) => readingKinds.includes(kind))
}

function exposure(objects: string, rights: readonly PublicRight[], { bucket }: Arrival): AclWarning {
  const text = `${objects} will become readable, because in bucket ${bucket.name} anybody may ${describeRights(rights)}. ${remedyFor(bucket)}`
  return { text, opens: true }
}

function closure(objects: string, { bucket }: Arrival): AclWarning {
  return { text: `${objects} will be private in bucket ${bucket.name}. ${remedyFor(bucket)}`, opens: false }
}

function remedyFor(bucket: NamedBucket): string {
  if (bucket.publicVariants !== undefined)
    return 'A bucket with separate variants cannot have object ACLs. To keep those of the source, use another bucket'
  return bucket.objectAcls === undefined
    ? `To keep the ACLs of the source, first run \`${objectAclsWords(bucket)}\`, and then repeat this with --acls`
    : 'To keep the ACLs of the source, repeat this with --acls and without --public'
}

class Examples {
  count = 0
  readonly #names: string[] = []

  add(name: string): void {
    if (++this.count <= examplesMax) this.#names.push(name)
  }

  describe(noun: string): string {
    return `${countOf(this.count, noun)} of the export (${this.#names.join(', ')}${this.count > examplesMax ? ', …' : ''})`
  }
}
