// The file format of a FileTree: JSON that a person can read. Data that is UTF-8 is stored as text, other data as base64.
import * as z from 'zod'
import { ClusterError } from '@backpack/protocol'
import { decodeText } from '@backpack/system'
import { emptyContent, type FileNode, type TreeContent } from './content.js'
import { identityPattern } from './side-files.js'
import { nodeBytesMax, parentOf, isPath } from '../tree-rules.js'

/** Far more than a cluster needs. A larger file is not a tree. */
export const fileBytesMax = 64 * 1024 * 1024

/** The formats 1 and 2 have the same layout, and hold a configuration that is not migrated. */
export const formatVersion = 3

const formatName = 'backpack-tree'
const problemsShownMax = 3

const countSchema = z.int().min(0)

const fields = {
  version: countSchema,
  created: countSchema,
  owner: z
    .string()
    .refine((text) => identityPattern.exec(text)?.[0] === text, 'is not a valid owner')
    .optional(),
}

const nodeSchema = z.union([
  z
    .strictObject({ ...fields, text: z.string() })
    .transform(({ text, ...node }) => ({ ...node, data: Buffer.from(text, 'utf8') })),
  z
    .strictObject({ ...fields, base64: z.base64() })
    .transform(({ base64, ...node }) => ({ ...node, data: Buffer.from(base64, 'base64') })),
])

const pathSchema = z.string().refine(isPath, 'is not a valid path')

const fileSchema = z.strictObject({
  format: z.literal(formatName),
  formatVersion: z.literal([1, 2, formatVersion]),
  revision: countSchema,
  nodes: z.record(pathSchema, nodeSchema),
})

/** Throws TREE_DAMAGED with the problems. `filePath` is for the message. */
export function decodeTree(
  filePath: string,
  bytes: Buffer,
): TreeContent & { readonly formatVersion: number } {
  let json: unknown
  try {
    json = JSON.parse(textOf(bytes))
  } catch (cause) {
    throw damaged(filePath, 'it is not JSON', cause)
  }
  const parsed = fileSchema.safeParse(json)
  if (!parsed.success) {
    const problems = parsed.error.issues.map(
      ({ path, message }) => `${path.join(' ') || 'the file'}: ${message}`,
    )
    throw damaged(filePath, problems)
  }
  const { revision } = parsed.data
  const nodes = new Map<string, FileNode>(
    Object.entries(parsed.data.nodes).map(([path, node]) => [path, { ...node, owner: node.owner }]),
  )
  for (const [path, { data }] of nodes) {
    if (path !== '/' && !nodes.has(parentOf(path))) throw damaged(filePath, `${path} has no parent`)
    if (data.length > nodeBytesMax) throw damaged(filePath, `${path} holds more than ${nodeBytesMax} bytes`)
  }
  return {
    revision,
    formatVersion: parsed.data.formatVersion,
    nodes: new Map([...emptyContent.nodes, ...nodes]),
  }
}

export function encodeTree({ revision, nodes }: TreeContent, version = formatVersion): Buffer {
  const entries = [...nodes].sort(([one], [other]) => (one < other ? -1 : 1))
  const shown = entries.map(([path, { data, ...node }]) => [path, { ...node, ...showData(data) }])
  const file = {
    format: formatName,
    formatVersion: version,
    revision,
    nodes: Object.fromEntries(shown) as object,
  }
  return Buffer.from(`${JSON.stringify(file, null, 2)}\n`, 'utf8')
}

/** The message has the first reasons, and `details.reasons` has all. */
export function damaged(filePath: string, reason: string | readonly string[], cause?: unknown): ClusterError {
  const reasons = [reason].flat()
  const advice = 'restore it from a backup, or move it elsewhere to start with an empty cluster'
  const message = `${filePath} cannot be read as a cluster configuration: ${reasons.slice(0, problemsShownMax).join('; ')}; ${advice}`
  return new ClusterError('TREE_DAMAGED', message, { path: filePath, reasons, cause })
}

/** An editor may have added a byte-order mark, or saved the file as UTF-16. */
function textOf(bytes: Buffer): string {
  try {
    return decodeText(bytes)
  } catch {
    return bytes.toString('utf8')
  }
}

function showData(data: Buffer): { text: string } | { base64: string } {
  const text = data.toString('utf8')
  return Buffer.from(text, 'utf8').equals(data) ? { text } : { base64: data.toString('base64') }
}
