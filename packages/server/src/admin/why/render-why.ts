// Turns the collected responses into the lines of `why`. Pure functions.
import type { Shard } from '@backpack/cluster-model'
import { formatTable, showName } from '@backpack/command-line'
import { formatBytes, formatCount } from '@backpack/system'
import type { CoordinatorResponse, ShardExplanation } from './query-coordinators.js'
import type { ShardHolders } from './find-holders.js'

/** Shows one shard as each coordinator sees it. */
export function renderShard(
  { id, blobsMax }: Pick<Shard, 'id' | 'blobsMax'>,
  responses: readonly CoordinatorResponse[],
): string[] {
  const lines: string[] = []
  for (const response of responses) {
    if (lines.length > 0) lines.push('')
    if ('error' in response) {
      lines.push(`Coordinator ${response.coordinator}: ${response.error}`)
      continue
    }
    const { sizeBytes, freeSpaceLimits, shards } = response.explanation
    const { soft, hard } = freeSpaceLimits
    lines.push(
      `Coordinator ${response.coordinator}, an upload of ${formatBytes(sizeBytes)}, ` +
        `soft limit ${percent(soft)}, hard limit ${percent(hard)}`,
    )
    const found = shards.find((each) => each.shard === id)
    const described = found === undefined ? ['it does not know this shard'] : describeShard(found, blobsMax)
    lines.push(...described.map((line) => `  ${line}`))
  }
  return lines.map(showName)
}

function describeShard(shard: ShardExplanation, blobsMax: number | undefined): string[] {
  return [...describeScore(shard), '', ...renderNodes(shard), ...warnOfUncounted(shard, blobsMax)]
}

/** Warns if the limit on blobs cannot be enforced, because a node does not report how many it has. */
function warnOfUncounted({ nodes }: ShardExplanation, blobsMax: number | undefined): string[] {
  const silent = nodes.filter(({ blobs }) => blobs === null).map(({ node }) => node)
  if (blobsMax === undefined || silent.length === 0) return []
  return [
    `Warning: max-key-num, ${blobsMax}, cannot be enforced on ${silent.join(', ')}: a store with its key map on Redis does not ` +
      'report its number of blobs, nor does an unreachable store',
  ]
}

function describeScore({
  shard,
  probability,
  reason,
  excluded,
  pain,
  factors,
  softlyFull,
}: ShardExplanation) {
  if (excluded !== undefined) return [`Shard ${shard} gets no uploads: ${reason ?? excluded} (${excluded})`]
  const full =
    softlyFull === true ? ', is below the soft limit: used only when no better shard is available' : ''
  const lines = [`Shard ${shard} gets ${percent(probability)} of uploads${full}`]
  if (factors === undefined || pain === undefined) return lines
  const { free, spacePain, writePain, awayPain, unknownPain, imbalancePain } = factors
  const rows = [
    [`${percent(free)} free`, spacePain],
    ['write latency, and its increase over the usual', writePain],
    ['unreachable stores', awayPain],
    ['stores that report no statistics', unknownPain],
    ['stores with missing blobs', imbalancePain],
    ['pain', pain],
  ] as const
  return [
    ...lines,
    ...formatTable(
      ['because of', '>pain'],
      rows.map(([what, each]) => [what, count(each)]),
    ),
  ]
}

function renderNodes({ nodes }: ShardExplanation): string[] {
  const rows = nodes.map(({ node, up, usPerByte, confidence, usedBytes, availableBytes, blobs }) => [
    node,
    up ? 'up' : 'DOWN',
    usPerByte === null ? '' : usPerByte.toFixed(3),
    usPerByte === null ? '' : percent(confidence),
    usedBytes === null ? 'unknown' : formatBytes(usedBytes),
    availableBytes === null ? '' : formatBytes(availableBytes),
    blobs === null ? '' : formatCount(blobs),
  ])
  return formatTable(['store', '', '>us/byte', '>believed', '>used', '>disk takes', '>blobs'], rows)
}

/** Shows who has a blob of this name, and where a new upload of it would go. */
export function renderName(
  name: string,
  { holders, responses }: { holders: readonly ShardHolders[]; responses: readonly CoordinatorResponse[] },
): string[] {
  const having = holders.filter(({ nodes }) => nodes.some(({ state }) => state !== 'missing'))
  const where = having.some(({ nodes }) => nodes.some(({ state }) => state === 'found'))
    ? `${name} is in these shards; stores are read in this order`
    : `${name} is in no reachable shard`
  const rows = having.flatMap(({ shard, nodes }) =>
    nodes.map(({ node, url, state, status, code, sizeBytes, version }, at) => [
      at === 0 ? shard : '',
      node,
      url,
      [state, status, code].filter((part) => part !== undefined).join(' '),
      sizeBytes === undefined ? '' : formatBytes(sizeBytes),
      version ?? '',
    ]),
  )
  const table = formatTable(['shard', 'store', 'address', '', '>size', 'version'], rows)
  return [where, ...(rows.length === 0 ? [] : table), ...responses.flatMap(renderUploads)].map(showName)
}

function renderUploads(response: CoordinatorResponse): string[] {
  if ('error' in response) return ['', `Coordinator ${response.coordinator}: ${response.error}`]
  const { sizeBytes, shards } = response.explanation
  const rows = shards.map(({ shard, probability, reason, pain, softlyFull }) => {
    const remark = reason ?? (softlyFull === true ? 'below the soft limit' : '')
    return [shard, percent(probability), pain === undefined ? '' : count(pain), remark]
  })
  return [
    '',
    `A new upload of ${formatBytes(sizeBytes)} by ${response.coordinator} would go to`,
    ...formatTable(['shard', '>probability', '>pain', ''], rows),
  ]
}

function percent(ratio: number): string {
  return `${(ratio * 100).toFixed(1)} %`
}

function count(value: number): string {
  return formatCount(Math.round(value))
}
