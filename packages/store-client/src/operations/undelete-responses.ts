// The requests to a store about deleted photos, and what its responses mean.
import { parseJson } from '@backpack/system'
import { versionPattern } from '@backpack/protocol'
import * as z from 'zod'
import {
  notAStore,
  parseErrorResponse,
  presentVersion,
  readDeferredJson,
  errorIn,
} from '../node-responses.js'
import type { NodeResponse, NodeVersions, StoreNode, UndeleteNodeResult } from '../node-client.js'

const versionSchema = z.string().regex(versionPattern)

const versionsSchema = z.object({
  present: versionSchema.optional(),
  versions: z.array(
    z.object({
      version: versionSchema,
      etag: z.string(),
      sizeBytes: z.number(),
      contentType: z.string().optional(),
      modifiedAtMs: z.number(),
      headers: z.record(z.string(), z.string()).optional(),
      expiresAtMs: z.number().optional(),
      replacedAtMs: z.number().optional(),
      deleted: z.boolean(),
    }),
  ),
  keepDeletedMs: z.number().optional(),
  emptiedBefore: versionSchema.optional(),
}) satisfies z.ZodType<NodeVersions>

const undeletedSchema = z.object({ version: versionSchema, etag: z.string() })

/** `path` is the target of the photo. */
export function undeletePath(path: string): string {
  return `/-/undelete${path}`
}

/** Throws NODE_REFUSED and NODE_AWAY. */
export async function versionsIn(node: StoreNode, response: NodeResponse): Promise<NodeVersions> {
  const { status, text } = await readDeferredJson(response)
  if (status !== 200) throw errorIn(node, status, text)
  return parsed(versionsSchema, node, text)
}

/** Throws NODE_REFUSED and NODE_AWAY. */
export async function undeletedIn(node: StoreNode, response: NodeResponse): Promise<UndeleteNodeResult> {
  const { status, text } = await readDeferredJson(response)
  if (status === 200) return { outcome: 'stored', ...parsed(undeletedSchema, node, text) }
  const { code, version } = parseErrorResponse(text)
  if (status === 409) return { outcome: 'older', version: presentVersion(response.headers) ?? version }
  if (code === 'VERSION_GONE') return { outcome: 'missing' }
  throw errorIn(node, status, text)
}

function parsed<Schema extends z.ZodType>(schema: Schema, node: StoreNode, text: string): z.output<Schema> {
  const { success, data } = schema.safeParse(parseJson(text))
  if (!success) throw notAStore(node, 200, 'unexpected JSON')
  return data
}
