// In the data directory of a member, `cluster.json` says where the configuration is, instead of containing it.
// See docs/design/formats/member.md.
import { ClusterError } from '@backpack/protocol'
import { decodeText, parseJson, replacePrivateFile } from '@backpack/system'
import { readFileSync } from 'node:fs'
import * as z from 'zod'

const format = 'backpack-member'
/** The name of the format is within this many characters of the beginning. */
const headLength = 200

const memberSchema = z.object({
  format: z.literal(format),
  /** Format 1 has the same fields, and belongs to a machine that is not migrated. */
  formatVersion: z.literal([1, 2]),
  /** The id of the cluster. Missing until the machine has joined it. */
  cluster: z.uuid().optional(),
  machine: z.object({ id: z.uuid(), host: z.string(), firstPort: z.int() }),
  zookeeper: z.string(),
  root: z.string(),
  /** How commands log in to Redis. The password is in a file of its own. */
  redis: z.object({ user: z.string().optional(), tls: z.boolean().optional(), ca: z.string().optional() }),
  /** The options of the last start that can change the cluster, by name. Missing before the first one. */
  options: z.record(z.string(), z.string()).optional(),
})

export type Member = Omit<z.output<typeof memberSchema>, 'format' | 'formatVersion'>

/** Undefined if the file is missing, cannot be read, or is something else. Throws TREE_DAMAGED. */
export function readMemberFile(path: string): Member | undefined {
  let text: string
  try {
    text = decodeText(readFileSync(path))
  } catch {
    // FileTree names the cause.
    return undefined
  }
  if (!text.slice(0, headLength).includes(`"${format}"`)) return undefined
  const { data } = memberSchema.safeParse(parseJson(text))
  if (data !== undefined) return data
  const advice =
    'Install that release, or remove the file and start with the same options: the machine is then recognised by its disks'
  throw new ClusterError('TREE_DAMAGED', `${path} is damaged, or was written by a newer release. ${advice}`, {
    path,
  })
}

/** Atomic, and durable on return. It writes nothing if the file has this content, so that a member can start on a full disk. */
export async function writeMemberFile(path: string, member: Member): Promise<void> {
  const content = memberSchema.parse({ ...member, format, formatVersion: 2 })
  const present = readMemberFile(path)
  if (JSON.stringify(content) === JSON.stringify(present)) return
  if (memberSchema.safeParse(present).data?.formatVersion === 1)
    await replacePrivateFile(`${path}.before-upgrade`, readFileSync(path))
  await replacePrivateFile(path, `${JSON.stringify(content, undefined, 2)}\n`)
}
