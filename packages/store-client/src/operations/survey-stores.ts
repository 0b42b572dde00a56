// Queries all stores of a cluster for the namespaces that they hold.
import { detailOf, namespaceInName, photoNamespacesPrefix } from '@backpack/protocol'
import { noteProgress, sleep } from '@backpack/system'
import { text } from 'node:stream/consumers'
import type { NodeClient, StoreNode } from '../node-client.js'

const indexRetryMs = 250
const pageLines = 1_000

interface SurveyedStats {
  readonly keyMap?: { readonly names?: number }
  readonly nameIndex?: { readonly progress?: number }
}

export interface StoredNamespaces {
  /** For each namespace that has photos: the ids of the servers that hold some. */
  readonly holders: ReadonlyMap<string, readonly string[]>
  /** The ids of the servers that did not list their names in time. */
  readonly unlisted: readonly string[]
}

/** The progress of a name index that is being built is noted for the signal. */
export async function queryNamespaces(
  client: Pick<NodeClient, 'getJson' | 'getStream'>,
  nodes: Iterable<StoreNode>,
  signal: AbortSignal,
): Promise<StoredNamespaces> {
  const { results, failed } = await queryEach(nodes, (node) => listNamespaces(client, node, signal))
  const holders = new Map<string, string[]>()
  for (const [id, namespaces] of results)
    for (const namespace of namespaces) holders.set(namespace, [...(holders.get(namespace) ?? []), id])
  return { holders, unlisted: failed }
}

async function listNamespaces(
  client: Pick<NodeClient, 'getJson' | 'getStream'>,
  node: StoreNode,
  signal: AbortSignal,
): Promise<string[]> {
  const queryStats = () => client.getJson(node, '/-/stats', signal) as Promise<SurveyedStats | null>
  // A listing would make a new store start its name index.
  if ((await queryStats())?.keyMap?.names === 0) return []
  let indexed = 0
  const folders: string[] = []
  while (true) {
    const prefix = photoNamespacesPrefix
    const after = folders.at(-1) ?? ''
    const limit = String(pageLines)
    const target = `/-/names?${new URLSearchParams({ prefix, delimiter: '/', after, limit }).toString()}`
    try {
      const lines = (await text(await client.getStream(node, target, signal))).split('\n').slice(0, -1)
      folders.push(...lines.flatMap((line) => (JSON.parse(line) as { prefix?: string }).prefix ?? []))
      if (lines.length < pageLines) return folders.flatMap((folder) => namespaceInName(`${folder}x`) ?? [])
    } catch (error) {
      if (detailOf(error, 'code') !== 'NAME_INDEX_BEHIND') throw error
      await sleep(indexRetryMs, { signal })
      const progress = (await queryStats())?.nameIndex?.progress ?? 0
      if (progress > indexed) noteProgress(signal)
      indexed = Math.max(indexed, progress)
    }
  }
}

/** The results are in the order of `nodes`. */
async function queryEach<Result>(nodes: Iterable<StoreNode>, query: (node: StoreNode) => Promise<Result>) {
  const all = [...nodes]
  const outcomes = await Promise.allSettled(all.map(query))
  const results = new Map<string, Result>()
  const failed: string[] = []
  for (const [at, outcome] of outcomes.entries()) {
    const { id } = all[at] as StoreNode
    if (outcome.status === 'fulfilled') results.set(id, outcome.value)
    else failed.push(id)
  }
  return { results, failed }
}
