import {
  aclFlags,
  type ClusterSnapshot,
  createKey,
  generateToken,
  readCluster,
  revokeKey,
} from '@backpack/cluster-model'
import {
  countOf,
  formatTable,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
  usageError,
} from '@backpack/command-line'
import * as z from 'zod'
import { clusterShape, withCluster } from '../cluster-options.js'
import { keysOf } from '../describe-access.js'
import { editShape, printReport, runEdits, withConfirmation } from '../run-edit.js'

const nameSchema = z.object({ name: z.string(), ...editShape })
const createSchema = nameSchema.extend({
  bucket: z.preprocess((given) => [given ?? []].flat(), z.array(z.string().min(1, 'needs a value'))),
  readOnly: z.boolean(),
  admin: z.boolean(),
})

export async function runKeyCreate(given: unknown, signal: AbortSignal): Promise<void> {
  const { name: accessKey, bucket: buckets, readOnly, admin, ...args } = parseArguments(createSchema, given)
  if (buckets.length === 0 && !admin) throw usageError('A key needs --bucket NAME, --admin, or both.')
  const secretKey = generateToken()
  const options = { dryRun: args.dryRun, signal }
  await withCluster(args, async (tree) => {
    const created = await createKey(tree, { accessKey, secretKey, buckets, readOnly, admin }, options)
    const report = await withConfirmation(tree, created, options)
    if (args.json)
      return printJson({
        dryRun: args.dryRun,
        ...report,
        accessKey,
        secretKey: args.dryRun ? null : secretKey.reveal(),
      })
    printReport(report, args)
    if (args.dryRun) return
    printLine(`Access key: ${accessKey}`)
    printLine(`Secret key: ${secretKey.reveal()}`)
    printNote('Save the secret key now: no command shows it again.')
  })
}

export function runKeyRevoke(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, ...args } = parseArguments(nameSchema, given)
  return runEdits(args, signal, [(tree, options) => revokeKey(tree, { accessKey: name }, options)])
}

const listSchema = z.object({ json: z.boolean(), ...clusterShape })

export async function runKeyList(given: unknown): Promise<void> {
  const { json, ...args } = parseArguments(listSchema, given)
  const snapshot = await withCluster(args, readCluster)
  for (const problem of snapshot.problems) printNote(`Warning: ${showName(problem)}.`)
  const keys = describeKeys(snapshot)
  if (json) return printJson(keys)
  const rows = keys.map(({ accessKey, admin, buckets, shards }) => [
    showName(accessKey),
    admin ? 'yes' : 'no',
    showGrants(buckets),
    showGrants(shards),
  ])
  for (const line of formatTable(['key', 'admin', 'buckets', 'shards'], rows)) printLine(line)
  printLine(countOf(keys.length, 'key'))
}

interface Grant {
  /** Of a bucket, or the id of a shard. */
  readonly name: string
  readonly write: boolean
}

interface KeyDescription {
  readonly accessKey: string
  admin: boolean
  readonly buckets: Grant[]
  readonly shards: Grant[]
}

function describeKeys({ adminAccess, buckets, shards }: ClusterSnapshot): KeyDescription[] {
  const keys = new Map<string, KeyDescription>()
  const keyOf = (accessKey: string) => {
    const key = keys.get(accessKey) ?? { accessKey, admin: false, buckets: [], shards: [] }
    keys.set(accessKey, key)
    return key
  }
  for (const { user, flags } of keysOf(adminAccess)) keyOf(user).admin = (flags & aclFlags.admin) !== 0
  for (const [kind, owners] of [
    ['buckets', buckets],
    ['shards', shards],
  ] as const) {
    for (const [name, { access }] of owners)
      for (const { user, flags } of keysOf(access))
        keyOf(user)[kind].push({ name, write: (flags & aclFlags.write) !== 0 })
  }
  return [...keys.values()].sort((one, other) => (one.accessKey < other.accessKey ? -1 : 1))
}

function showGrants(grants: readonly Grant[]): string {
  return grants.map(({ name, write }) => (write ? name : `${name} (read-only)`)).join(', ') || 'none'
}
