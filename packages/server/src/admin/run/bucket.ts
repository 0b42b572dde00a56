// The commands that show buckets, and the one that imports Backrunner's bucket file.
import { countOf, describeAge, formatBytes, formatCount, formatTime, parseJson } from '@backpack/system'
import {
  type ClusterSnapshot,
  describePublicBucket,
  formatSize,
  importBuckets,
  type NamedBucket,
  publicRightsOf,
  readCluster,
  settingsOf,
  type Shard,
} from '@backpack/cluster-model'
import {
  capacityArgument,
  CliError,
  exitCodes,
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  showName,
} from '@backpack/command-line'
import { requestCounts, usageOf } from '@backpack/coordinator/core'
import {
  accessWord,
  adminWord,
  describeAdmins,
  describeUsers,
  exposureOf,
  keysOf,
  userRows,
} from '@backpack/coordinator/internal'
import { describeSize, querySizes, sizeOptions } from '../bucket-sizes.js'
import { clusterSecretOf, clusterShape } from '../cluster-options.js'
import { renderLifecycle } from '../render-lifecycle.js'
import { placeOfFault, problemsOfJson } from '../json-problems.js'
import { nameOfInput, readInput } from '../read-input.js'
import { editShape, runEdits } from '../run-edit.js'
import { surveyNamespaces } from '../../start/survey-namespaces.js'
import * as z from 'zod'
import { readConfiguration, withServer } from '../with-server.js'

/** Enough for many shards, each with a znode of 1 MB. */
const bucketFileBytesMax = 256 * 2 ** 20

const importSchema = z.object({
  buckets: pathArgument,
  size: capacityArgument.optional(),
  update: z.boolean(),
  ...editShape,
})

export async function runBucketImport(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { buckets, size, update, ...args } = parseArguments(importSchema, given)
  const request = { file: await readJson(buckets), capacityBytes: size, update }
  return runEdits(args, signal, [(tree, options) => importBuckets(tree, request, options)])
}

/** The parser's own message is not shown, because it quotes the text and so its tokens. */
async function readJson(file: string): Promise<unknown> {
  const text = await readInput(file, { bytesMax: bucketFileBytesMax, replaces: true })
  const value = parseJson(text)
  if (value === undefined) {
    throw new CliError(`${nameOfInput(file)} is not valid JSON: see ${placeOfFault(text)}.`, {
      advice: 'JSON has straight quotes, no comments, and no comma before a closing bracket.',
    })
  }
  const problems = problemsOfJson(text, { refusesReplaced: true }).map(
    (sentence) => `${nameOfInput(file)}: ${showName(sentence)}`,
  )
  if (problems.length > 0) throw new CliError(problems.join('\n'))
  return value
}

const showSchema = z.object({ buckets: z.array(z.string()).default([]), json: z.boolean(), ...clusterShape })

export async function runBucketShow(given: unknown): Promise<number | void> {
  const { buckets, json, ...args } = parseArguments(showSchema, given)
  const snapshot = await readConfiguration(args)
  const shards = shardsOf(snapshot, buckets)
  const named = [...snapshot.buckets.values()].filter(
    ({ name }) => buckets.length === 0 || buckets.includes(name),
  )
  if (json)
    return printJson({
      ...describeBuckets(shards, snapshot),
      ...(named.length > 0 && { named: named.map(describeNamed) }),
    })
  for (const problem of snapshot.problems) printNote(`Warning: ${showName(problem)}.`)
  for (const line of [
    ...renderNamed(named),
    ...renderOrigins(named),
    ...renderAccepted(named),
    ...renderLimits(named),
    ...renderLifecycle(named),
    ...renderEvents(named),
    ...renderBuckets(shards, snapshot),
  ])
    printLine(line)
}

function shardsOf({ shards, buckets }: ClusterSnapshot, ids: readonly string[]): Shard[] {
  if (ids.length === 0) return [...shards.values()]
  const unknown = ids.filter((id) => !shards.has(id) && !buckets.has(id))
  if (unknown.length > 0) {
    const known = [...buckets.keys(), ...shards.keys()].join(',') || '(none)'
    throw new CliError(`There is no bucket ${unknown.map(showName).join(',')}; there are ${known}.`)
  }
  return [...new Set(ids)].flatMap((id) => shards.get(id) ?? [])
}

function describeNamed(bucket: NamedBucket) {
  const { name, namespace, shards, access } = bucket
  return {
    name,
    namespace,
    shards: shards.map(({ id }) => id),
    access: accessWord(access),
    acl: describeUsers(access),
    public: publicRightsOf(bucket),
    ...settingsOf(bucket),
  }
}

function renderNamed(buckets: readonly NamedBucket[]): string[] {
  if (buckets.length === 0) return []
  const rows = buckets.flatMap(({ name, shards, access, cors }) => {
    const origins = cors.flatMap((rule) => rule.origins).join(' ') || 'none'
    return rowsOf([name, shards.map(({ id }) => id).join(','), origins], access)
  })
  const sentences = buckets.map((bucket) =>
    showName(`${describePublicBucket(bucket.name, publicRightsOf(bucket))}.`),
  )
  return [...formatTable(['bucket', 'shards', 'CORS', 'user', 'may', 'token'], rows), '', ...sentences, '']
}

function renderOrigins(buckets: readonly NamedBucket[]): string[] {
  const rows = buckets.flatMap(({ name, origin }) =>
    origin === undefined ? [] : [[name, showName(origin.source)]],
  )
  return rows.length === 0 ? [] : [...formatTable(['bucket', 'origin'], rows), '']
}

function renderLimits(buckets: readonly NamedBucket[]): string[] {
  const lines = buckets.flatMap(({ name, quotaBytes, limitedKeys, stripsSlashes }) => [
    ...(stripsSlashes !== undefined ? [`Bucket ${name} strips leading slashes from keys.`] : []),
    ...(quotaBytes === undefined ? [] : [`Bucket ${name} has a quota of ${formatBytes(quotaBytes)}.`]),
    ...(limitedKeys === undefined
      ? []
      : [showName(`Bucket ${name} also has keys with limits: ${[...limitedKeys.keys()].join(', ')}.`)]),
  ])
  return lines.length === 0 ? [] : [...lines, '']
}

function renderAccepted(buckets: readonly NamedBucket[]): string[] {
  const rows = buckets.flatMap(({ name, acceptedImages: accepted }) =>
    accepted === undefined
      ? []
      : [[name, accepted.types.join(', '), formatSize(accepted.bytesMax), formatCount(accepted.pixelsMax)]],
  )
  return rows.length === 0
    ? []
    : [...formatTable(['bucket', 'accepts only', '>max size', '>max pixels'], rows), '']
}

function renderEvents(buckets: readonly NamedBucket[]): string[] {
  const rows = buckets.flatMap(({ name, events }) =>
    events === undefined
      ? []
      : [
          [
            name,
            events.receiver,
            events.kinds.join(', '),
            showName(events.prefix),
            showName(events.suffix),
            events.format,
            events.hasAuthorization === true ? 'set' : 'none',
          ],
        ],
  )
  return rows.length === 0
    ? []
    : [
        ...formatTable(
          ['bucket', 'sends events to', 'kinds', 'prefix', 'suffix', 'format', 'authorization'],
          rows,
        ),
        '',
      ]
}

/** A row for each user. The first one also has the cells of the bucket. */
function rowsOf(own: readonly string[], access: Shard['access']): string[][] {
  return userRows(access, describeUsers(access), { open: 'everything, without a key' }).map(
    (cells, index) => [...(index === 0 ? own : own.map(() => '')), ...cells],
  )
}

function describeBuckets(shards: readonly Shard[], { adminAccess }: ClusterSnapshot) {
  return {
    buckets: shards.map(({ id, nodes, access, usedBytesMax, blobsMax }) => ({
      id,
      groups: nodes.map((node) => node.id),
      access: accessWord(access),
      acl: describeUsers(access),
      public: publicRightsOf({ access }),
      usedBytesMax: usedBytesMax ?? null,
      blobsMax: blobsMax ?? null,
    })),
    admin: { access: adminWord(adminAccess), acl: describeAdmins(adminAccess) },
  }
}

function renderBuckets(shards: readonly Shard[], { adminAccess, buckets }: ClusterSnapshot): string[] {
  const rows = shards.flatMap(({ id, nodes, access, usedBytesMax, blobsMax }) => {
    const limits = [
      usedBytesMax === undefined ? 'none' : formatSize(usedBytesMax),
      blobsMax === undefined ? 'none' : formatCount(blobsMax),
    ]
    return rowsOf([id, nodes.map((node) => node.id).join(','), ...limits], access)
  })
  const admins = userRows(adminAccess, describeAdmins(adminAccess), {
    open: 'no access through the gateway: there is no admin ACL',
  })
  const table = formatTable(['bucket', 'groups', '>max size', '>max blobs', 'user', 'may', 'token'], rows)
  return [
    ...(shards.length === 0 && buckets.size > 0 ? [] : [...table, countOf(shards.length, 'bucket'), '']),
    'Administration',
    ...formatTable(['user', 'may', 'token'], admins).map((line) => `  ${line}`),
  ]
}

const listSchema = z.object({ json: z.boolean(), ...clusterShape })

export async function runBucketList(given: unknown): Promise<void> {
  const { json, ...args } = parseArguments(listSchema, given)
  const { buckets, problems, usage, sizes } = await withServer(
    args,
    async (server) => {
      const snapshot = await readCluster(server.tree)
      const counts = await requestCounts(server.tree)
      const sizes = await querySizes(server, [...snapshot.buckets.keys()])
      return { ...snapshot, usage: usageOf(snapshot.buckets.values(), counts), sizes }
    },
    sizeOptions,
  )
  for (const problem of problems) printNote(`Warning: ${showName(problem)}.`)
  const all = [...buckets.values()]
    .map((bucket) => ({
      name: bucket.name,
      access: exposureOf(bucket),
      keys: [...keysOf(bucket.access).map(({ user }) => user), ...(bucket.limitedKeys?.keys() ?? [])],
      shards: bucket.shards.map(({ id }) => id),
      createdAtMs: bucket.createdAtMs,
      ...(usage.get(bucket.name) ?? { objects: null, bytes: null, countedAtMs: null }),
      estimate: sizes.get(bucket.name) ?? null,
      ...settingsOf(bucket),
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
  if (json) return printJson(all)
  const rows = all.map(({ name, access, keys, shards, createdAtMs, objects, bytes, countedAtMs }) => [
    name,
    access,
    ...(countedAtMs === null
      ? ['-', '-', 'not yet']
      : [
          formatCount(objects),
          formatBytes(bytes),
          `${describeAge(Math.max(0, Date.now() - countedAtMs))} ago`,
        ]),
    shards.join(','),
    formatTime(createdAtMs),
    keys.map(showName).join(', ') || 'none',
  ])
  const headings = ['bucket', 'access', '>objects', '>size', 'counted', 'shards', 'created', 'keys']
  for (const line of formatTable(headings, rows)) printLine(line)
  printLine(countOf(all.length, 'bucket'))
  for (const { name, estimate, quotaBytes, objects, bytes } of all) {
    const hasChanged =
      estimate !== null &&
      (estimate.objects !== objects || formatBytes(estimate.bytes) !== formatBytes(bytes ?? 0))
    if (quotaBytes === undefined && !hasChanged) continue
    const quota = quotaBytes === undefined ? '' : `, with a quota of ${formatBytes(quotaBytes)}`
    printLine(`Now in bucket ${name}${quota}: ${describeSize(estimate ?? undefined)}.`)
  }
  if (usage.size < all.length)
    printNote(
      'Some buckets are not counted yet. Counting needs a running server or coordinator, and takes a while for large buckets.',
    )
}

/** A store may have to build its name index first. */
const namespacesTimeoutMs = 60_000

export async function runBucketNamespaces(given: unknown): Promise<number> {
  const { json, ...args } = parseArguments(listSchema, given)
  const { namespaces, unlistedShards } = await surveyNamespaces(await readConfiguration(args), {
    clusterSecret: await clusterSecretOf(args),
    timeoutMs: namespacesTimeoutMs,
  })
  for (const id of unlistedShards)
    printNote(
      `Warning: No store of shard ${id} listed its names. Check that they run, and the cluster secret.`,
    )
  if (json) printJson(namespaces.map((each) => ({ ...each, bucket: each.bucket ?? null })))
  else {
    const rows = namespaces.map(({ namespace, bucket = '(none)', shards }) => [
      namespace,
      bucket,
      shards.join(','),
    ])
    for (const line of formatTable(['namespace', 'bucket', 'shards'], rows)) printLine(line)
    printLine(countOf(rows.length, 'namespace'))
  }
  return unlistedShards.length === 0 ? exitCodes.done : exitCodes.failed
}
