import {
  parseArguments,
  pathArgument,
  printLines,
  readClusterSecret,
  toJson,
  usageError,
} from '@backpack/command-line'
import * as z from 'zod'
import type { BlobInfo } from '../../engine/blob/blob-info.js'
import type { ListEntry } from '../../names/list-options.js'
import type { ScanEntry } from '../../engine/scan.js'
import type { Store } from '../../store.js'
import { describeBlob } from '../describe-blob.js'
import { listLine } from '../list-line.js'
import { openReadOnly, openStopped } from '../open-store.js'
import { storeUrlArgument } from '../key-map-arguments.js'

const cursor = /^\d{1,7}:\d{1,10}$/

const schema = z.object({
  directory: pathArgument.optional(),
  after: z.string().optional(),
  prefix: z.string().optional(),
  delimiter: z.string().min(1, 'must not be empty').optional(),
  url: storeUrlArgument.optional(),
  clusterSecretFile: pathArgument.optional(),
  long: z.boolean(),
  headers: z.boolean(),
  json: z.boolean(),
  quiet: z.boolean(),
})

export async function runList(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const { directory, after, long, headers, json, quiet } = args
  if (headers && !json) throw usageError('headers: only with --json')
  if (args.prefix !== undefined || args.delimiter !== undefined || args.url !== undefined)
    return listByName(args, signal)
  if (directory === undefined) throw usageError('give a data directory, or --url for a running store')
  if (after !== undefined && !cursor.test(after))
    throw usageError('after: must be the cursor of an entry that --json printed, such as 1:4096')
  await using store = await openReadOnly(directory, { quiet: quiet || json })
  const showJson = headers ? (entry: ScanEntry) => wholeJsonLine(store, entry) : jsonLine
  const show = json ? showJson : ({ info }: ScanEntry) => listLine(info, long)
  await printLines(lines(store, after, show), signal)
}

async function listByName(args: z.output<typeof schema>, signal: AbortSignal): Promise<void> {
  const { directory, url, clusterSecretFile, headers, json, long } = args
  if (headers) throw usageError('headers: not with --prefix, --delimiter or --url')
  const show = json ? jsonEntry : (entry: ListEntry) => listLine(entry, long)
  // Loaded only here, because the HTTP client takes a while to load.
  const { namesInStore, namesThrough } = await import('../names-in-order.js')
  if (directory === undefined) {
    if (url === undefined) throw usageError('give a data directory, or --url for a running store')
    const secret = await readClusterSecret(clusterSecretFile)
    return printLines(shown(namesThrough({ url, secret }, args, signal), show), signal)
  }
  if (url !== undefined) throw usageError('give a data directory or --url, not both')
  const quiet = args.quiet || json
  await using store = await openStopped(directory, { verb: 'list names in order', quiet, keyMap: undefined })
  await printLines(shown(namesInStore(store, args, { quiet, signal }), show), signal)
}

async function* shown(entries: AsyncIterable<ListEntry>, show: (entry: ListEntry) => string) {
  for await (const entry of entries) yield show(entry)
}

/** The location and the content type of a blob are only in the volumes. */
function jsonEntry(entry: ListEntry): string {
  if ('prefix' in entry) return toJson(entry)
  const { contentType, ...described } = describeBlob(entry as BlobInfo)
  return toJson(described)
}

async function* lines(
  store: Store,
  after: string | undefined,
  show: (entry: ScanEntry) => string | Promise<string>,
) {
  for await (const entry of store.scan({ after })) yield show(entry)
}

/** Reads the beginning of each blob, too. */
async function wholeJsonLine(store: Store, { info, cursor }: ScanEntry): Promise<string> {
  return toJson({ ...describeBlob((await store.head(info.name)) ?? info), cursor })
}

/** Leaves out the content type and the headers, because the index logs do not contain them. */
function jsonLine({ info, cursor }: ScanEntry): string {
  const { contentType, ...described } = describeBlob(info)
  return toJson({ ...described, cursor })
}
