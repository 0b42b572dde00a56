// `bucket strip-slashes`. Afterwards no request can name an object whose key begins with a slash, so the bucket must not have one.
import { processActor, readCluster, setBucketSettings } from '@backpack/cluster-model'
import { CliError, parseArguments, showName } from '@backpack/command-line'
import type { CoreBucket } from '@backpack/coordinator/core'
import { coreShape } from '../cluster-options.js'
import { commandText } from '../command-text.js'
import { printReport, withConfirmation } from '../run-edit.js'
import { type Server, withServer } from '../with-server.js'
import { gatedSchema } from './bucket-edits.js'

export async function runBucketStripSlashes(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, ...args } = parseArguments(gatedSchema.extend(coreShape), given)
  const options = { dryRun: args.dryRun, signal, actor: processActor('command') }
  const refusal = (content: string) =>
    new CliError(`Bucket ${name} has ${content}, and only an empty bucket can begin to strip slashes.`, {
      advice: `Use a new bucket: ${commandText(args, ['bucket', 'add', 'NAME'])}`,
    })
  async function work(server: Server): Promise<void> {
    const { tree } = server
    const present = (await readCluster(tree)).buckets.get(name)
    if (present === undefined) throw new CliError(`There is no bucket ${showName(name)}.`)
    const core = await server.core()
    const set = async (stripsSlashes: true | undefined) => {
      const request = { name, settings: { stripsSlashes }, storeFeatures: await core.replicas.features() }
      return withConfirmation(tree, await setBucketSettings(tree, request, options), options)
    }
    if (present.stripsSlashes === true) return printReport(await set(true), args)
    const bucket = core.bucket(name)
    const content = present.origin === undefined ? await contentOf(bucket, '', signal) : 'an origin'
    if (content !== undefined) throw refusal(content)
    const report = await set(true)
    // An upload may have come between the check and the edit.
    const late = args.dryRun ? undefined : await contentOf(bucket, '/', signal)
    if (late === undefined) return printReport(report, args)
    await set(undefined)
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
