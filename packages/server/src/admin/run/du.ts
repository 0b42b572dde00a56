// `backpack du`.
import {
  formatTable,
  parseArguments,
  printJson,
  printLines,
  Progress,
  showName,
} from '@backpack/command-line'
import { type ListedSizes, prefixOfFolder, sumFolders } from '@backpack/coordinator/internal'
import { formatBytes, formatCount } from '@backpack/system'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import type { BucketPhotos } from '../transfer/bucket-photos.js'
import { withBucket } from '../transfer/with-bucket.js'

/** How long a page is retried, for example while a store restarts. */
const waitMs = 10_000

const schema = z.object({
  folder: z.string().regex(/^[^/]/, 'must begin with a bucket, as in photos/users/'),
  json: z.boolean(),
  ...coreShape,
})

export async function runDu(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  const [bucket = '', ...path] = args.folder.split('/')
  const prefix = prefixOfFolder(path.join('/'))
  async function* listSizes(photos: BucketPhotos): AsyncGenerator<ListedSizes, void, undefined> {
    using progress = new Progress({ label: 'objects', enabled: !args.json })
    for await (const page of photos.pages({ prefix }, signal)) {
      signal.throwIfAborted()
      progress.advance(page.photos.length)
      yield page.photos.map(({ name, sizeBytes }) => ({ key: name, sizeBytes }))
    }
  }
  const options = { ...args, bucket, wait: waitMs, parallel: 1, needsListing: true }
  const usage = await withBucket(options, signal, (photos) => sumFolders(prefix, listSizes(photos)))
  if (args.json) return printJson(usage)
  const rows = [...usage.folders, usage].map((each) => [
    formatBytes(each.sizeBytes),
    formatCount(each.objects),
    each === usage ? 'total' : showName(each.prefix),
  ])
  await printLines(formatTable(['>size', '>objects', 'folder'], rows), signal)
}
