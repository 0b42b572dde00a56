// Empties the trash of a bucket, or shows what that would free and cost.
import { type NamedStores, nameOfStore, processActor } from '@backpack/cluster-model'
import {
  CliError,
  formatTable,
  parseArguments,
  printJson,
  printLine,
  printNote,
  wholeNumberArgument,
} from '@backpack/command-line'
import type { NodeTrash } from '@backpack/coordinator/core'
import { countOf, formatBytes } from '@backpack/system'
import * as z from 'zod'
import { findBucket, folderArgument } from '../history/find-bucket.js'
import { describeTrashCosts, sumTrashCosts } from '../history/trash-cost.js'
import { type Server, withServer } from '../with-server.js'
import { coreShape } from '../cluster-options.js'

const bucketArgument = folderArgument
  .refine(
    ({ prefix }) => prefix === '',
    'must have no prefix: only the trash of a whole bucket can be emptied',
  )
  .transform(({ bucket }) => bucket)

const schema = z.object({
  bucket: bucketArgument,
  yes: z.boolean(),
  minGarbage: wholeNumberArgument({ min: 0, max: 100 }),
  json: z.boolean(),
  ...coreShape,
})

export async function runTrashEmpty(given: unknown, signal: AbortSignal): Promise<void> {
  const { bucket, yes, minGarbage, json, ...args } = parseArguments(schema, given)
  const empty = async (server: Server) => {
    const core = await server.core()
    const { name, namespace } = await findBucket(core.tree, { bucket, prefix: '' })
    const onRecorded = () =>
      printNote('The trash is empty. Reclaiming its space, which continues if you interrupt this command.')
    const options = { dryRun: !yes, actor: processActor('command'), signal, onRecorded }
    return {
      name,
      namespace,
      model: core.snapshot(),
      ...(await core.emptyTrash({ name, namespace, garbagePercentMin: minGarbage, ...options })),
    }
  }
  const { name, namespace, emptiedAtMs, nodes, mayLeaveParts, model, ...result } = await withServer(
    args,
    empty,
    {
      signal,
    },
  )
  const trashBytes = nodes.reduce((sum, node) => sum + node.trashBytes, 0)
  const freedBytes = nodes.reduce((sum, node) => sum + node.freedBytes, 0)
  const skippedBytes = nodes.reduce((sum, node) => sum + (node.skippedBytes ?? 0), 0)
  const costs = sumTrashCosts(nodes, [...model.shards.values()], minGarbage)
  const unplanned = yes ? [] : nodes.filter(({ plan }) => plan === undefined)
  const obstacles = nodes.flatMap((node) => obstacleOf(node, model, yes) ?? [])
  const warnings = [...result.warnings, ...obstacles, ...(mayLeaveParts ? [partsWarning] : [])]
  for (const { node } of unplanned)
    warnings.push(`The cost does not include ${nameOfStore(model, 'store', node)}, which is unreachable`)
  if (json) {
    const figures = { trashBytes, freedBytes, skippedBytes, ...costs, nodes, warnings }
    printJson({ bucket: name, namespace, dryRun: !yes, emptiedAtMs: emptiedAtMs ?? null, ...figures })
  } else {
    const rows = nodes.map((each) => [each.node, formatBytes(yes ? each.freedBytes : each.trashBytes)])
    if (rows.length > 1)
      for (const line of formatTable(['store', yes ? '>freed' : '>trash'], rows)) printLine(line)
    const where = rows.length > 1 ? ` on ${countOf(rows.length, 'store')}` : ''
    printLine(
      yes
        ? `Emptied the trash of bucket ${name}, and freed ${formatBytes(freedBytes)}${where}`
        : `Emptying the trash of bucket ${name} would free ${formatBytes(costs.plan.freedBytes)}${where}`,
    )
    const stayingBytes = yes ? skippedBytes : costs.plan.skippedBytes
    if (stayingBytes > 0)
      printLine(
        `Another ${formatBytes(stayingBytes)} ${yes ? 'stays' : 'would stay'} in volumes with less than ${minGarbage} % of garbage, until a later compaction.`,
      )
    if (!yes && unplanned.length < nodes.length) for (const line of describeTrashCosts(costs)) printLine(line)
    for (const warning of warnings) printNote(`Warning: ${warning}.`)
    if (!yes)
      printNote('Nothing was changed. With --yes, its deleted and overwritten objects can never be restored.')
  }
  if (yes && obstacles.length > 0)
    throw new CliError('The trash is empty, but some of its space is not free yet.')
}

const partsWarning =
  'A store is down or incomplete, so the parts of multipart objects that were deleted recently may remain. Repeat the command when all stores are healthy'

function obstacleOf(
  { node, obstacle, trashBytes, freedBytes, skippedBytes = 0, lackingBytes = 0 }: NodeTrash,
  model: NamedStores,
  isEmptied: boolean,
): string | undefined {
  const subject = nameOfStore(model, 'Store', node)
  const name = nameOfStore(model, 'store', node)
  switch (obstacle) {
    case 'unreachable':
      return `${subject} does not respond. It frees the space of an emptied trash when it is back`
    case 'held':
      return `A backup holds ${name}, which frees the space of an emptied trash afterwards`
    case 'rewind':
      return `A rewind holds the trash of ${name} until it has finished`
    case 'no-room':
      return `${subject} lacks ${formatBytes(lackingBytes)} of working space. Free that much on its disk`
    case 'damaged':
      return `${subject} cannot remove a damaged volume. Check its directory with \`backpack check\``
    default:
      return isEmptied && freedBytes + skippedBytes < trashBytes
        ? `${subject} is receiving an upload into a volume, which its next compaction reclaims`
        : undefined
  }
}
