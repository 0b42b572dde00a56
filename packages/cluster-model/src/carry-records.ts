// Selects and copies the znodes that znode-table.ts lets survive an operation.
import { parseJson } from '@backpack/system'
import { privateUploadsCodec, readIgnoredAcls } from './ignored-acls.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { bucketsMapCodec, massDeletionCodec, readIfValid } from './znode-codec.js'
import { treePaths } from './znode-paths.js'
import { type RecordRules, type ZnodeName, znodeTable } from './znode-table.js'

export type Recovery = 'restore' | 'takeover'

/** A start looks for mass deletions in the history of one day. The second day allows for clocks that differ. */
const dismissalNeededMs = 2 * 86_400_000

/** `top` is the path below the root. For the znodes of shards, it is their common beginning, such as `/shard-acl-`. */
const rows: readonly (RecordRules & { name: ZnodeName; top: string })[] = (
  Object.keys(znodeTable) as ZnodeName[]
).map((name) => {
  const path = treePaths[name]
  return { ...znodeTable[name], name, top: topOf(typeof path === 'string' ? path : path('')) }
})

/** The row of the table for a znode at any depth. Undefined if it has none. */
export function rulesOfZnode(path: string): (typeof rows)[number] | undefined {
  return rows.find(({ top }) => (top.endsWith('-') ? path.startsWith(top) : topOf(path) === top))
}

/** The paths that belong to the configuration, in the order in which they are restored. */
export function configurationAmong(paths: readonly string[]): string[] {
  const byPath = paths
    .filter((path) => path === topOf(path))
    .map((path) => [path, rulesOfZnode(path)] as const)
  return rows.flatMap((row) =>
    row.kind === 'configuration' ? byPath.flatMap(([path, rules]) => (rules === row ? path : [])) : [],
  )
}

/** The znodes below the root that an operation carries besides the configuration. */
export function carriedPaths(operation: Recovery): string[] {
  return rows.flatMap(({ kind, top, [operation]: fate }) =>
    kind === 'configuration' || fate === 'drop' || fate === 'rewrite' ? [] : top,
  )
}

/** The text of those znodes and their children, by path. Throws the errors of the tree. */
export async function readCarriedRecords(
  tree: ClusterTree,
  operation: Recovery,
): Promise<Record<string, string>> {
  const texts: Record<string, string> = {}
  for (const top of carriedPaths(operation)) {
    // Older releases refuse a backup with a znode that they do not know, so obsolete records and empty folders stay out.
    const nodes: [string, Buffer][] = []
    for (const [path, data] of await readSubtree(tree, top))
      if (operation !== 'restore' || !(await isObsolete(tree, path))) nodes.push([path, data])
    if (nodes.every(([, data]) => data.length === 0)) continue
    const fate = rulesOfZnode(top)?.[operation]
    for (const [path, data] of nodes) {
      const json = parseJson(data.toString())
      texts[path] =
        typeof fate === 'object' && json !== undefined ? JSON.stringify(json, [...fate]) : data.toString()
    }
  }
  return texts
}

/** Copies what a migration keeps besides the configuration, in place of what an interrupted one has left. Throws the errors of the trees. */
export async function migrateRecords({
  source,
  target,
  isMember,
}: {
  source: ClusterTree
  target: ClusterTree
  isMember: boolean
}): Promise<void> {
  for (const { kind, top, migration } of rows) {
    if (kind === 'configuration' || migration === 'drop' || migration === 'rewrite') continue
    for (const [path] of (await readSubtree(target, top)).reverse()) await target.remove(path)
    if (migration === 'member' && !isMember) continue
    for (const [path, data] of await readSubtree(source, top)) await target.create(path, data)
  }
}

/** The persistent znodes at and below `path`, each before its children. Throws the errors of the tree. */
export async function readSubtree(tree: ClusterTree, path: string): Promise<[path: string, data: Buffer][]> {
  const node = await tree.get(path)
  if (node === undefined || node.ephemeral !== undefined) return []
  const nodes: [string, Buffer][] = [[path, node.data]]
  for (const name of (await tree.children(path)) ?? [])
    nodes.push(...(await readSubtree(tree, `${path}/${name}`)))
  return nodes
}

/** Whether the record is known to affect no verdict any more. */
async function isObsolete(tree: ClusterTree, path: string): Promise<boolean> {
  if (path.startsWith(`${treePaths.originProgress}/`)) {
    const buckets = await readIfValid(tree, treePaths.bucketsMap, bucketsMapCodec)
    if (buckets === undefined) return false
    return ![...buckets].some(
      ([name, { namespace = name, origin }]) => origin !== undefined && path.endsWith(`/${namespace}`),
    )
  }
  if (path.startsWith(`${treePaths.massDeletions}/`)) {
    const record = await readIfValid(tree, path, massDeletionCodec)
    if (record === undefined || (record.found ?? record.threshold) !== undefined || record.isIgnored === true)
      return false
    return (
      Date.now() - Math.max(record.settledUntilMs ?? 0, record.moves?.at(-1)?.atMs ?? 0) > dismissalNeededMs
    )
  }
  return (
    path === treePaths.privateUploads &&
    (await readIfValid(tree, path, privateUploadsCodec)) !== undefined &&
    (await readIgnoredAcls(tree)).length === 0
  )
}

function topOf(path: string): string {
  return path.split('/', 2).join('/')
}
