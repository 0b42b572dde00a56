// Validates the znodes of a saved model with the schemas and cross-checks that the daemons use. Pure.
import type * as z from 'zod'
import { findContradictions } from '../build-snapshot.js'
import { shardAclSchema } from '../schema/acl-schemas.js'
import { bucketsMapSchema } from '../schema/buckets-map.js'
import {
  idTextSchema,
  queueSchema,
  type ServersMap,
  serversMapSchema,
  shardSizeSchema,
  type ShardsMap,
  shardsMapSchema,
} from '../schema/znode-schemas.js'
import type { TreeContent } from '../tree/file-tree-content.js'
import { treePaths } from '../znode-paths.js'

/** Returns the problems of a JSON text with their place. It must not quote values, which may be tokens. */
export type JsonCheck = (text: string) => readonly string[]

export interface ValidatedModel {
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

/** The file of an embedded cluster also has the state of its daemons, which is not restored. */
const knownNames = new Set(
  Object.values(treePaths).map((path) => topNameOf(typeof path === 'string' ? path : path('1'))),
)

export function validateModel({ nodes }: TreeContent, checkJson?: JsonCheck): ValidatedModel {
  const problems: string[] = []
  const warnings: string[] = []
  const parse = <Schema extends z.ZodType>(path: string, schema: Schema): z.output<Schema> | undefined => {
    const text = nodes.get(path)?.data.toString()
    if (text === undefined) return undefined
    const json = jsonOf(text)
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
  parse(treePaths.adminAcl, shardAclSchema)
  for (const path of nodes.keys()) {
    const [prefix, schema] = shardSchemas.find(([start]) => path.startsWith(start)) ?? []
    const id = path.slice(prefix?.length)
    if (schema !== undefined && idTextSchema.safeParse(id).success) {
      parse(path, schema)
      // An interrupted edit leaves such a znode, too, so it need not be a typo.
      if (shards?.has(id) === false) warnings.push(`${path} has no effect, because there is no shard ${id}`)
    } else if (schema !== undefined || (path !== '/' && !knownNames.has(topNameOf(path)))) {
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

/** The parser's error is dropped, because it quotes the text. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function describeIssue(issue: z.core.$ZodIssue): string {
  const message = (issue.code === 'invalid_key' ? issue.issues[0]?.message : undefined) ?? issue.message
  return issue.path.length === 0 ? message : `${issue.path.join('.')}: ${message}`
}

function topNameOf(path: string): string | undefined {
  return path.split('/')[1]
}
