// `bucket strip-slashes`. Afterwards no request can name an object whose key begins with a slash, so the bucket must not have one.
import { type NamedBucket, processActor, readCluster, setBucketSettings } from '@backpack/cluster-model'
import { CliError, parseArguments, showName } from '@backpack/command-line'
import type { CoreBucket } from '@backpack/coordinator/core'
import { coreShape } from '../cluster-options.js'
import { commandText } from '../command-text.js'
import { printReport, withConfirmation } from '../run-edit.js'
import { type Server, withServer } from '../with-server.js'
import { bucketSchema } from './bucket-edits.js'

export async function runBucketStripSlashes(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, ...args } = parseArguments(bucketSchema.extend(coreShape), given)
  const options = { dryRun: args.dryRun, signal, actor: processActor('command') }
  const refusal = (content: string) =>
    new CliError(`Bucket ${name} has ${content}, so stripping slashes could make objects unreachable.`, {
      advice: `Use a new bucket: ${commandText(args, ['bucket', 'add', 'NAME'])}`,
    })
  async function work(server: Server): Promise<void> {
    const { tree } = server
    const present = (await readCluster(tree)).buckets.get(name)
    if (present === undefined) throw new CliError(`There is no bucket ${showName(name)}.`)
    const core = await server.core()
    const set = async (stripsSlashes: NamedBucket['stripsSlashes']) => {
      const request = { name, settings: { stripsSlashes } }
      return withConfirmation(tree, await setBucketSettings(tree, request, options), options)
    }
    if (present.stripsSlashes === 'repeated') return printReport(await set('repeated'), args)
    const bucket = core.bucket(name)
    const findObstacle = (prefix: string) =>
      present.stripsSlashes === true ? findRepeatedSlash(bucket, signal) : contentOf(bucket, prefix, signal)
    const content = present.origin === undefined ? await findObstacle('') : 'an origin'
    if (content !== undefined) throw refusal(content)
    const report = await set('repeated')
    // An upload may have come between the check and the edit.
    const late = args.dryRun ? undefined : await findObstacle('/')
    if (late === undefined) return printReport(report, args)
    await set(present.stripsSlashes)
    throw refusal(late)
  }
  return withServer(args, work, { signal })
}

/** Undefined if no key has the prefix. Of the trash, only the keys count that could no longer be restored. */
async function contentOf(
  bucket: CoreBucket,
  prefix: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { photos, next } = await bucket.list({ prefix, limit: 1 })
  if (photos.length > 0 || next !== undefined) return 'objects'
  if ((await bucket.uploads.list({ prefix, limit: 1 })).uploads.length > 0) return 'unfinished uploads'
  for await (const { name } of await bucket.listTrash({ prefix: '/', signal }))
    return `${showName(name)} in its trash`
  return undefined
}

/** For a bucket that strips only leading slashes. There, the key `/a//1.jpg` reaches `a//1.jpg`, and must go on doing so. */
async function findRepeatedSlash(bucket: CoreBucket, signal: AbortSignal): Promise<string | undefined> {
  if ((await bucket.uploads.list({ limit: 1 })).uploads.length > 0) return 'unfinished uploads'
  let after: string | undefined
  do {
    signal.throwIfAborted()
    const { photos, next } = await bucket.list({ after })
    const found = photos.find(({ name }) => name.includes('//'))
    if (found !== undefined) return `the key ${showName(found.name)}`
    after = next
  } while (after !== undefined)
  for await (const { name } of await bucket.listTrash({ signal }))
    if (name.includes('//')) return `${showName(name)} in its trash`
  return undefined
}
