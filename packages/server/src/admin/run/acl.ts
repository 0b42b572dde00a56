// Shows which objects are public, and makes them public or private. A listing has no ACLs, so each object is looked up.
import { objectAclsWords, processActor, withAudit, refuseLeadingSlash } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printLines,
  printNote,
  Progress,
  showName,
  toJson,
  usageError,
} from '@backpack/command-line'
import { type AclRequest, type CoreBucket, isPublicObject, setObjectAcl } from '@backpack/coordinator/core'
import { codeOf, messageOf } from '@backpack/protocol'
import { countOf, formatCount, parseJson } from '@backpack/system'
import pMap from 'p-map'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { commandText, folderText } from '../command-text.js'
import { folderArgument } from '../history/find-bucket.js'
import { nameOfInput, readInput } from '../read-input.js'
import type { BucketPhotos } from '../transfer/bucket-photos.js'
import { withBucket } from '../transfer/with-bucket.js'

/** How long a page of the listing is retried, for example while a store restarts. */
const waitMs = 10_000
const objectsAtOnce = 16
const pageSize = 1_000
const namesBytesMax = 256 * 1024 ** 2

const schema = z.object({
  objects: folderArgument,
  public: z.boolean(),
  private: z.boolean(),
  yes: z.boolean(),
  names: z.string().min(1, 'needs a file').optional(),
  json: z.boolean(),
  ...coreShape,
})
const lineSchema = z.object({ name: z.string().min(1), checksum: z.string().optional() })
const arraySchema = z.array(z.union([lineSchema, lineSchema.shape.name.transform((name) => ({ name }))]))

interface Run extends z.output<typeof schema> {
  /** Undefined if the ACLs are only shown. */
  readonly wanted: 'public' | 'private' | undefined
  /** Undefined for a folder or a bucket. */
  readonly named: readonly AclRequest[] | undefined
  readonly dryRun: boolean
  readonly signal: AbortSignal
}

type Counts = Record<'public' | 'private' | 'changed' | 'failed', number>

export async function runAcl(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  const { bucket: name, prefix } = args.objects
  const wanted = (['public', 'private'] as const).find((option) => args[option])
  if (args.public && args.private) throw usageError('Give --public or --private, not both.')
  if (args.yes && wanted === undefined) throw usageError('yes: only with --public or --private')
  const named = await namedObjects(prefix, args.names)
  const dryRun = wanted === undefined || (named === undefined && !args.yes)
  const run: Run = { ...args, wanted, named, dryRun, signal }
  const { public: _, ...place } = args
  const options = { ...place, bucket: name, wait: waitMs, parallel: 1, needsListing: named === undefined }
  return withBucket(options, signal, async (photos, core) => {
    const bucket = core.bucket(name)
    refuseLeadingSlash(bucket.model(), prefix)
    if (bucket.model().objectAcls === undefined)
      throw new CliError(`Bucket ${name} has no object ACLs, so its settings decide what is public.`, {
        advice: `See them with \`bucket show\`. To turn ACLs on: ${commandText(args, objectAclsWords(bucket.model()).split(' '))}`,
      })
    const details = { objects: prefix, names: args.names, access: wanted }
    const audited = {
      actor: processActor('command'),
      events: dryRun ? [] : [{ action: 'object-acls-set', bucket: name, details }],
      onWarning: (warning: string) => printNote(`Warning: ${warning}.`),
    }
    const work = () => visitAll(bucket, pagesOf(photos, run), run)
    const counts = await withAudit(core.tree, audited, work, ({ changed, failed }) => ({ changed, failed }))
    if (!args.json) await printLines(summarize(run, counts), signal)
    if (counts.failed === 0) return exitCodes.done
    const risk = wanted === 'private' ? ', and may still be public' : ''
    throw new CliError(`${countOf(counts.failed, 'object')} failed${risk}.`)
  })
}

/** The whole file is checked before anything changes. */
async function namedObjects(prefix: string, file: string | undefined): Promise<AclRequest[] | undefined> {
  if (file === undefined) return prefix === '' || prefix.endsWith('/') ? undefined : [{ name: prefix }]
  if (prefix !== '') throw usageError('names: takes only a bucket, because the file has the whole names')
  const text = await readInput(file, { bytesMax: namesBytesMax })
  const { data: array } = arraySchema.safeParse(/^\s*\[/.test(text) ? parseJson(text) : undefined)
  if (array !== undefined) return array
  const isJson = /^\s*\{/.test(text)
  return text.split(/\r?\n/).flatMap((line, at) => {
    if (line.trim() === '') return []
    if (!isJson) return { name: line }
    const { data } = lineSchema.safeParse(parseJson(line))
    if (data !== undefined) return data
    throw new CliError(`${nameOfInput(file)}: line ${at + 1} must be JSON such as {"name":"cat.jpg"}.`)
  })
}

async function* pagesOf(
  photos: BucketPhotos,
  { named, objects: { prefix }, signal }: Run,
): AsyncGenerator<readonly AclRequest[]> {
  if (named === undefined) for await (const page of photos.pages({ prefix }, signal)) yield page.photos
  else for (let at = 0; at < named.length; at += pageSize) yield named.slice(at, at + pageSize)
}

/** An object that fails does not stop the others. */
async function visitAll(
  bucket: CoreBucket,
  pages: AsyncIterable<readonly AclRequest[]>,
  run: Run,
): Promise<Counts> {
  const { wanted, named, dryRun, json, signal } = run
  const counts = { public: 0, private: 0, changed: 0, failed: 0 }
  using progress = new Progress({ label: 'objects', total: named?.length, enabled: !json })
  const fail = (name: string, reason: string) => {
    counts.failed++
    printNote(showName(`${name}: ${reason}`))
    return []
  }
  const linesFor = async (object: AclRequest): Promise<string[]> => {
    let { name } = object
    if (signal.aborted) return []
    try {
      let found = await visit(bucket, object, run)
      // An editor or a file system may have changed the Unicode form of a name.
      for (const other of named ? otherFormsOf(name) : []) {
        if (found !== undefined) break
        found = await visit(bucket, { ...object, name: other }, run)
        if (found !== undefined) name = other
      }
      if (found === undefined) return named ? fail(name, 'There is no such object. A folder ends with /') : []
      const { checksum, isPublic, isChanged } = found
      const state = isPublic ? 'public' : 'private'
      counts[state]++
      if (isChanged) counts.changed++
      if (!(wanted ? isChanged : isPublic || named)) return []
      if (json) return [toJson({ name, checksum, isPublic, ...(wanted && { dryRun }) })]
      const verbs = dryRun ? { public: 'opens', private: 'closes' } : { public: 'opened', private: 'closed' }
      return [`${wanted ? verbs[state] : state}  ${showName(name)}`]
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return fail(name, messageOf(error))
    } finally {
      progress.advance()
    }
  }
  for await (const page of pages) {
    const lines = await pMap(page, linesFor, { concurrency: objectsAtOnce })
    // An interrupted command still names what it has changed.
    await printLines(lines.flat(), dryRun ? signal : new AbortController().signal)
    signal.throwIfAborted()
  }
  return counts
}

function otherFormsOf(name: string): string[] {
  return [name.normalize('NFC'), name.normalize('NFD')].filter((each) => each !== name)
}

async function visit(bucket: CoreBucket, object: AclRequest, { wanted, dryRun }: Run) {
  if (wanted !== undefined) {
    const isPublic = wanted === 'public'
    const result = await setObjectAcl(bucket, object, { isPublic, dryRun })
    return result && { ...result, isPublic }
  }
  const photo = await bucket.head(object.name)
  return (
    photo && { checksum: photo.checksum, isPublic: isPublicObject(bucket.model(), photo), isChanged: false }
  )
}

function* summarize(run: Run, counts: Counts): Generator<string> {
  const { wanted, named, dryRun, objects } = run
  if (wanted === undefined) {
    if (named === undefined)
      yield `${formatCount(counts.public)} public, ${formatCount(counts.private)} private.`
    return
  }
  const same = counts[wanted] - counts.changed
  const already = same > 0 ? ` Already ${wanted}: ${formatCount(same)}.` : ''
  yield `${dryRun ? 'This would make' : 'Made'} ${countOf(counts.changed, 'object')} ${wanted}.${already}`
  if (counts.changed === 0) return
  yield wanted === 'public'
    ? 'Anybody may read a public object, its variants and its metadata, including any GPS position.'
    : 'Browsers and CDNs keep their cached copies until those expire.'
  if (named === undefined) yield 'Later uploads get their own ACL, which is private by default.'
  const words = ['acl', folderText(objects.bucket, objects.prefix), `--${wanted}`, '--yes']
  if (dryRun) yield `Nothing was changed. To proceed, run: ${commandText(run, words)}`
}
