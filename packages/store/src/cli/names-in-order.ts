// Lists the names of a store in order, through its daemon or in a directory that no daemon uses.
import { Progress } from '@backpack/command-line'
import type { Secret } from '@backpack/protocol'
import { readText } from '@backpack/store-client'
import { type ListEntry, type ListOptions, parseLines } from '../names/list-options.js'
import type { Store } from '../store.js'
import { Daemon, systemErrorOf } from '@backpack/transfer'
import { pollUntil } from '@backpack/system'
import { explainUrl, errorResponseOf } from './explain-url.js'

const pageNames = 1_000
const pageBytesMax = 64 * 1024 * 1024
const pollIntervalMs = 200

type ReadPage = (options: ListOptions) => Promise<readonly ListEntry[]>
type NamesQuery = Pick<ListOptions, 'prefix' | 'delimiter' | 'after'>

/** Throws CliError if the daemon is unreachable or rejects the request, and the abort reason of the signal. */
export async function* namesThrough(
  { url, secret }: { url: URL; secret: Secret | undefined },
  query: NamesQuery,
  signal: AbortSignal,
): AsyncGenerator<ListEntry, void, undefined> {
  await using daemon = new Daemon(url, { connectionsMax: 1, secret })
  yield* allPages(query, async (options) => {
    const params = new URLSearchParams()
    for (const [name, value] of Object.entries(options))
      if (value !== undefined) params.set(name, String(value))
    const target = `/-/names?${params}`
    try {
      const { status, body } = await daemon.request({ method: 'GET', target, signal })
      const text = await readText(body, pageBytesMax)
      if (status === 200) return parseLines(text)
      throw errorResponseOf(status, text)
    } catch (thrown) {
      signal.throwIfAborted()
      throw explainUrl(systemErrorOf(thrown), url)
    }
  })
}

/** Waits until the index is built. Throws the errors of Store.list(). */
export async function* namesInStore(
  store: Store,
  query: NamesQuery,
  { quiet, signal }: { quiet: boolean; signal: AbortSignal },
): AsyncGenerator<ListEntry, void, undefined> {
  const progress = new Progress({ label: 'building the name index', enabled: !quiet })
  try {
    // This starts building the index.
    await store.list({ limit: 1 }).catch(() => undefined)
    const isBuilt = async () => (await store.stats()).nameIndex.state !== 'making'
    await pollUntil(isBuilt, { everyMs: pollIntervalMs, signal })
  } finally {
    progress.stop()
  }
  yield* allPages(query, (options) => store.list(options))
}

async function* allPages(query: NamesQuery, read: ReadPage): AsyncGenerator<ListEntry, void, undefined> {
  const { prefix, delimiter } = query
  for (let { after } = query; ;) {
    const page = await read({ prefix, delimiter, after, limit: pageNames })
    yield* page
    const last = page.at(-1)
    if (last === undefined || page.length < pageNames) return
    after = 'prefix' in last ? last.prefix : last.name
  }
}
