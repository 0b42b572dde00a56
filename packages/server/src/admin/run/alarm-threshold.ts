// `alarm threshold`: shows or sets how many objects a bucket must lose for the alarm of a mass deletion.
import {
  changeNode,
  type MassDeletion,
  massDeletionCodec,
  processActor,
  readIfValid,
  treePaths,
  withAudit,
} from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
  usageError,
} from '@backpack/command-line'
import { formatCount } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { withServer } from '../with-server.js'

const schema = z.object({
  bucket: z.string(),
  threshold: z.string().optional(),
  json: z.boolean(),
  ...clusterShape,
})

export function runAlarmThreshold(given: unknown): Promise<void> {
  const { bucket, threshold: text, json, ...args } = parseArguments(schema, given)
  const wanted = text === undefined || text === 'default' ? undefined : parseThreshold(text)
  return withServer(args, async (server) => {
    const { tree } = server
    const namespace = (await server.watch()).snapshot.buckets.get(bucket)?.namespace
    if (namespace === undefined)
      throw new CliError(`There is no bucket ${showName(bucket)}.`, {
        advice: '`bucket list` shows the buckets.',
      })
    const path = `${treePaths.massDeletions}/${namespace}`
    const events = [{ action: 'alarm-threshold-set', bucket, details: { threshold: text } }]
    const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
    const record = await (text === undefined
      ? readIfValid(tree, path, massDeletionCodec)
      : withAudit(tree, { actor: processActor('command'), events, onWarning }, () =>
          changeNode(tree, path, massDeletionCodec, (present) => ({
            ...present,
            format: 2 as const,
            bucket,
            isIgnored: undefined,
            threshold: wanted,
          })),
        ))
    const { threshold = { ratio: 0.2 }, isIgnored = false } = record ?? {}
    if (json)
      return printJson({ bucket, ...threshold, isDefault: record?.threshold === undefined, isIgnored })
    if (isIgnored)
      return printLine(`Bucket ${bucket} raises no alarm, because of \`alarm dismiss --always\`.`)
    const amount =
      'objects' in threshold
        ? formatCount(threshold.objects)
        : `${Number((threshold.ratio * 100).toFixed(3))} %`
    printLine(
      `Bucket ${bucket} raises an alarm if more than ${amount} of its objects are deleted or overwritten within 24 hours.`,
    )
    if ('ratio' in threshold) printLine('A share applies only while the bucket has at least 500 objects.')
  })
}

function parseThreshold(text: string): MassDeletion['threshold'] {
  if (/^[1-9]\d{0,11}$/.test(text)) return { objects: Number(text) }
  const percent = Number(/^(\d+(?:\.\d{1,3})?) ?%$/.exec(text)?.[1])
  if (percent > 0 && percent < 100) return { ratio: percent / 100 }
  throw usageError(
    'A threshold is a share below 100 %, such as 5%, or a number of objects, such as 1000, or `default`.',
  )
}
