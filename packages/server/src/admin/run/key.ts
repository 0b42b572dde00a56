import {
  createKey,
  describeKeyLimits,
  generateToken,
  hasKeyExpired,
  processActor,
  readCluster,
  readKeyActivity,
  revokeKey,
} from '@backpack/cluster-model'
import {
  durationArgument,
  formatTable,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
  usageError,
} from '@backpack/command-line'
import { describeKeys, type Grant, type KeyLimits, prefixOfFolder } from '@backpack/coordinator/internal'
import { countOf } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { askingOwner, editShape, printReport, runEdits, withConfirmation } from '../run-edit.js'
import { withServer } from '../with-server.js'

const nameSchema = z.object({ name: z.string(), ...editShape })
const createSchema = nameSchema.extend({
  bucket: z.preprocess((given) => [given ?? []].flat(), z.array(z.string().min(1, 'needs a value'))),
  readOnly: z.boolean(),
  writeOnly: z.boolean().default(false),
  erase: z.boolean().default(false),
  admin: z.boolean(),
  prefix: z.string().transform(prefixOfFolder).optional(),
  delete: z.boolean().default(true),
  expires: durationArgument.refine((ms) => ms > 0, 'must be more than 0').optional(),
  metrics: z.boolean().default(false),
})

export async function runKeyCreate(given: unknown, signal: AbortSignal): Promise<void> {
  const { name: accessKey, bucket: buckets, expires, ...args } = parseArguments(createSchema, given)
  const { readOnly, writeOnly, admin, prefix, metrics } = args
  if (buckets.length === 0 && !admin && !metrics)
    throw usageError('A key needs --bucket NAME, --admin, or both. For Prometheus, use --metrics.')
  const limits = {
    prefix,
    writeOnly,
    mayErase: args.erase,
    noDelete: !args.delete,
    metrics,
    expiresAtMs: expires && Date.now() + expires,
  }
  const secretKey = generateToken()
  const request = { accessKey, secretKey, buckets, readOnly, admin, ...limits }
  const options = { dryRun: args.dryRun, signal, actor: processActor('command') }
  await withServer(args, async ({ tree }) => {
    const created = await askingOwner(args, options, (asking) => createKey(tree, request, asking))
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
  const [snapshot, activity] = await withServer(args, ({ tree }) =>
    Promise.all([readCluster(tree), readKeyActivity(tree)]),
  )
  for (const problem of snapshot.problems) printNote(`Warning: ${showName(problem)}.`)
  const keys = describeKeys(snapshot, activity)
  if (json) return printJson(keys)
  const rows = keys.map(({ accessKey, admin, buckets, shards, limits, lastUsed }) => [
    showName(accessKey),
    admin ? 'yes' : 'no',
    showGrants(buckets),
    showGrants(shards),
    showLimits(limits),
    lastUsed ?? 'not recorded',
  ])
  for (const line of formatTable(['key', 'admin', 'buckets', 'shards', 'limits', 'last used'], rows))
    printLine(line)
  printLine(countOf(keys.length, 'key'))
}

function showLimits(limits: KeyLimits | undefined): string {
  if (limits === undefined) return 'none'
  const expiry = hasKeyExpired(limits, Date.now()) ? ['expired'] : []
  return showName(
    [...(limits.metrics ? ['metrics only'] : []), ...describeKeyLimits(limits), ...expiry].join(', '),
  )
}

function showGrants(grants: readonly Grant[]): string {
  return grants.map(({ name, write }) => (write ? name : `${name} (read-only)`)).join(', ') || 'none'
}
