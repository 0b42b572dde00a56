// A backup of the model in a file, in case ZooKeeper's data is lost. The file has the format of an embedded cluster's, so every
// command can read it. It has only the configuration: no daemons, no locks, and nothing that replicators know of the stores.
import { decodeText, parseJson, retentionSchema, TextError } from '@backpack/system'
import type * as z from 'zod'
import { readFileSync, statSync } from 'node:fs'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { configurationAmong, rulesOfZnode } from '../carry-records.js'
import { migratedText } from '../migrate-configuration.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { takeFileLock } from '../tree/file/file-lock.js'
import { emptyContent, type TreeContent, TreeDraft } from '../tree/file/content.js'
import { fileBytesMax } from '../tree/file/format.js'
import { TreeFile } from '../tree/file/tree-file.js'
import { TreeProcesses } from '../tree/file/tree-processes.js'
import { operationMs } from '../tree/tree-rules.js'
import { treePaths, notInitialised } from '../znode-paths.js'
import type { Opening } from './access-changes.js'
import { applyEdit, type EditOptions, type EditReport } from './apply-edit.js'
import { type ClusterModel, readModel, type ReadModel } from './read-model.js'
import { type EditPlan, listIds, refuse } from './plans/edit-plan.js'
import { findContradictions } from '../watch/build-snapshot.js'
import { shardAclSchema, bucketsMapSchema } from '../schema/acl-schemas.js'
import {
  idTextSchema,
  queueSchema,
  type ServersMap,
  serversMapSchema,
  shardSizeSchema,
  type ShardsMap,
  shardsMapSchema,
} from '../schema/znode-schemas.js'

const sizes = treePaths.shardSize('')

export interface SavedModel {
  readonly servers: number
  readonly shards: number
}

export interface RestoreOptions extends EditOptions {
  /** Applied to the file and to each znode in it. */
  readonly checkJson?: JsonCheck | undefined
}

/** Returns the problems of a JSON text with their place. It must not quote values, which may be tokens. */
type JsonCheck = (text: string) => readonly string[]

interface ValidatedModel {
  /** Empty if the znode is missing or invalid. */
  readonly servers: ServersMap
  readonly shards: ShardsMap
  /** Sentences without a full stop. */
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
}

const shardSchemas = [
  [treePaths.shardSize(''), shardSizeSchema],
  [treePaths.shardAcl(''), shardAclSchema],
] as const

/**
 * Replaces the file as a whole, but never with a model that cannot be restored, and not with an empty one if the file has servers or
 * shards. Throws MODEL_MISSING, MODEL_INVALID, EDIT_REFUSED, TREE_AWAY, TREE_CLOSED, NODE_TOO_LARGE.
 */
export async function saveModel(tree: ClusterTree, filePath: string): Promise<SavedModel> {
  const content = contentOf(await readModelNodes(tree))
  for (const path of [treePaths.serversMap, treePaths.shardsMap]) {
    if (!content.nodes.has(path)) throw notInitialised(path)
  }
  const validated = validateModel(content)
  if (validated.problems.length > 0) {
    const heading = `The cluster configuration is invalid, so ${filePath} was not written. Correct it first`
    throw invalid('MODEL_INVALID', heading, validated.problems)
  }
  if (isEmpty(validated) && !isEmpty(validateModel(readSaved(filePath) ?? emptyContent)))
    refuse(
      `The cluster has no stores and no shards, but ${filePath} has. Restore it, or save to another file`,
    )
  await writeTreeFile(filePath, content)
  return { servers: validated.servers.size, shards: validated.shards.size }
}

/** The text of each znode that a saved model has, by path. It contains the secret keys. */
export type ModelNodes = Readonly<Record<string, string>>

export async function readModelNodes(tree: ClusterTree): Promise<ModelNodes> {
  const paths = ((await tree.children('/')) ?? []).map((name) => `/${name}`)
  const nodes: Record<string, string> = {}
  for (const path of configurationAmong(paths)) {
    const node = await tree.get(path)
    if (node !== undefined) nodes[path] = node.data.toString()
  }
  return nodes
}

/** Reads a saved model, or the znodes of one. Throws EDIT_REFUSED, TREE_DAMAGED and MODEL_INVALID. */
export function loadModel(source: string | ModelNodes, checkJson?: JsonCheck) {
  const content = typeof source === 'string' ? readSaved(source, checkJson) : contentOf(source)
  if (content === undefined) refuse(`There is no file ${source}`)
  const { problems, ...model } = validateModel(content, checkJson)
  if (problems.length > 0) {
    const heading = typeof source === 'string' ? headingFor(source) : 'The cluster configuration is invalid'
    throw invalid('MODEL_INVALID', heading, problems)
  }
  const paths = configurationAmong([...content.nodes.keys()])
  const nodes = new Map(
    paths.flatMap((path) => {
      const data = content.nodes.get(path)?.data
      return data === undefined ? [] : [[path, migratedData(path, data)] as const]
    }),
  )
  return { ...model, nodes }
}

function migratedData(path: string, data: Buffer): Buffer {
  return Buffer.from(migratedText(path, data.toString()))
}

export function contentOf(nodes: Readonly<Record<string, string | Buffer>>): TreeContent {
  const draft = new TreeDraft(emptyContent)
  for (const [path, data] of Object.entries(nodes))
    draft.create(path, { data: Buffer.from(data), owner: undefined })
  return draft.finish()
}

/** One atomic write, which is durable on return. */
export async function writeTreeFile(filePath: string, content: TreeContent): Promise<void> {
  const processes = new TreeProcesses(filePath)
  try {
    const lock = await takeFileLock(processes, performance.now() + operationMs)
    try {
      await new TreeFile(filePath).replace(content, lock)
      await processes.sweep(lock.names)
    } finally {
      await lock.release()
    }
  } finally {
    await processes.close()
  }
}

/**
 * Refuses while the cluster has servers or shards that are not as in the file. What an interrupted call has written is completed. Also
 * throws what the other edits throw, and TREE_DAMAGED or MODEL_INVALID with all problems of the file, before anything is written.
 */
export async function restoreModel(
  tree: ClusterTree,
  source: string | ModelNodes,
  { checkJson, ...options }: RestoreOptions = {},
): Promise<EditReport> {
  const { servers, shards, warnings, nodes: wanted } = loadModel(source, checkJson)
  const plan = (model: PresentModel): EditPlan => ({
    writes: planWrites(wanted, model),
    done: [`Restored stores ${listIds(servers.keys())} and shards ${listIds(shards.keys())}`],
    warnings,
  })
  // A bucket may have been made private since the file was saved. Shards without a list are the default of separate daemons.
  const isNamed = ({ shard }: Opening) => shard !== undefined && !wanted.has(treePaths.shardAcl(shard))
  return applyEdit(tree, { read: () => readPresent(tree, wanted.keys()), plan, isNamed }, options)
}

interface PresentModel extends ClusterModel {
  readonly present: ReadonlyMap<string, Buffer>
}

async function readPresent(tree: ClusterTree, paths: Iterable<string>): Promise<ReadModel<PresentModel>> {
  const { model } = await readModel(tree)
  const present = new Map<string, Buffer>()
  const versions = new Map<string, number | undefined>()
  for (const path of paths) {
    const node = await tree.get(path)
    versions.set(path, node?.version)
    if (node !== undefined) present.set(path, migratedData(path, node.data))
  }
  return { model: { ...model, present }, versions }
}

function planWrites(wanted: ReadonlyMap<string, Buffer>, { present, servers, shards }: PresentModel) {
  const isNew = (servers?.size ?? 0) === 0 && (shards?.size ?? 0) === 0
  const writes = [...wanted]
    .map(([path, data]) => ({ path, data }))
    .filter(({ path, data }) => {
      const existing = present.get(path)
      // Coordinators write the sizes all the time.
      return existing === undefined || (!existing.equals(data) && (isNew || !path.startsWith(sizes)))
    })
  const others = writes.filter(({ path }) => present.has(path)).map(({ path }) => path)
  if (!isNew && others.length > 0)
    refuse(`The cluster is already configured, with different contents in ${others.join(', ')}`)
  return writes
}

function isEmpty({ servers, shards }: ValidatedModel): boolean {
  return servers.size === 0 && shards.size === 0
}

/** Undefined if there is no file. The advice for the file of a running cluster does not fit here: this file is the backup. */
function readSaved(filePath: string, checkJson?: JsonCheck): TreeContent | undefined {
  const checkText = () => {
    if (statSync(filePath).size > fileBytesMax) return []
    try {
      return checkJson?.(decodeText(readFileSync(filePath))) ?? []
    } catch (error) {
      if (error instanceof TextError) return [error.message]
      throw error
    }
  }
  let content: TreeContent | undefined
  try {
    content = new TreeFile(filePath).read()
  } catch (error) {
    if (codeOf(error) !== 'TREE_DAMAGED') throw error
    const located = checkText()
    const problems = located.length > 0 ? located : (detailOf(error, 'reasons') as string[])
    throw invalid('TREE_DAMAGED', headingFor(filePath), problems)
  }
  const problems = content === undefined ? [] : checkText()
  if (problems.length > 0) throw invalid('TREE_DAMAGED', headingFor(filePath), problems)
  return content
}

function headingFor(filePath: string): string {
  return `${filePath} cannot be read as a saved configuration, and nothing was changed. Correct it, or use another file`
}

function invalid(code: 'MODEL_INVALID' | 'TREE_DAMAGED', heading: string, reasons: readonly string[]) {
  return new ClusterError(code, [`${heading}:`, ...reasons].join('\n  '), { reasons })
}

/** Validates the znodes of a saved model with the schemas and cross-checks that the daemons use. Pure. */
function validateModel({ nodes }: TreeContent, checkJson?: JsonCheck): ValidatedModel {
  const problems: string[] = []
  const warnings: string[] = []
  const parse = <Schema extends z.ZodType>(path: string, schema: Schema): z.output<Schema> | undefined => {
    const text = nodes.get(path)?.data.toString()
    if (text === undefined) return undefined
    const json = parseJson(text)
    const parsed = json === undefined ? undefined : schema.safeParse(json)
    const found = [...(checkJson?.(text) ?? []), ...(parsed?.error?.issues.map(describeIssue) ?? [])]
    if (json === undefined && found.length === 0) found.push('not valid JSON')
    for (const problem of found) problems.push(`${path}: ${problem}`)
    return parsed?.data
  }
  for (const path of [treePaths.serversMap, treePaths.shardsMap])
    if (!nodes.has(path)) problems.push(`${path}: missing`)
  const servers = parse(treePaths.serversMap, serversMapSchema)
  const shards = parse(treePaths.shardsMap, shardsMapSchema)
  const buckets = parse(treePaths.bucketsMap, bucketsMapSchema)
  parse(treePaths.queue, queueSchema)
  parse(treePaths.retention, retentionSchema)
  parse(treePaths.adminAcl, shardAclSchema)
  for (const path of nodes.keys()) {
    const [prefix, schema] = shardSchemas.find(([start]) => path.startsWith(start)) ?? []
    const id = path.slice(prefix?.length)
    if (schema !== undefined && idTextSchema.safeParse(id).success) {
      parse(path, schema)
      // An interrupted edit leaves such a znode, too, so it need not be a typo.
      if (shards?.has(id) === false) warnings.push(`${path} has no effect, because there is no shard ${id}`)
    } else if (schema !== undefined || (path !== '/' && rulesOfZnode(path) === undefined)) {
      problems.push(`${path}: unknown znode`)
    }
  }
  const contradictions = servers && shards ? findContradictions({ servers, shards, buckets }) : []
  return {
    servers: servers ?? new Map(),
    shards: shards ?? new Map(),
    problems: [...problems, ...contradictions],
    warnings,
  }
}

function describeIssue(issue: z.core.$ZodIssue): string {
  const message = (issue.code === 'invalid_key' ? issue.issues[0]?.message : undefined) ?? issue.message
  return issue.path.length === 0 ? message : `${issue.path.join('.')}: ${message}`
}
