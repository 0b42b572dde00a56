import type { ParkedTask } from '@backpack/cluster-model'
import {
  CliError,
  countOf,
  parseArguments,
  printJson,
  printLine,
  redisAccessArguments,
  type RedisAccessArguments,
  showName,
  wholeNumberArgument,
} from '@backpack/command-line'
import * as z from 'zod'
import { type ClusterArguments, clusterShape, withWatch } from '../cluster-options.js'
import { describeFigures } from '../status/describe-figures.js'
import { openQueueAccess, type QueueAccess } from '../queue-access.js'

const parkedMax = 100_000
const accessShape = { ...clusterShape, ...redisAccessArguments }

const showSchema = z.object({ json: z.boolean(), ...accessShape })

export async function runQueueShow(given: unknown): Promise<number | void> {
  const { json, ...args } = parseArguments(showSchema, given)
  await withQueue(args, async (queue) => {
    const figures = await queue.figures()
    if (json) return printJson({ where: queue.where, ...figures })
    for (const line of [`Queue ${showName(queue.where)}`, ...describeFigures(figures)]) printLine(line)
  })
}

const parkedSchema = z.object({
  limit: wholeNumberArgument({ min: 1, max: parkedMax }),
  json: z.boolean(),
  ...accessShape,
})

export async function runQueueParked(given: unknown): Promise<number | void> {
  const { limit, json, ...args } = parseArguments(parkedSchema, given)
  await withQueue(args, async (queue) => {
    const tasks = await queue.parked(limit)
    for (const task of tasks) {
      if (json) printJson(task)
      else printLine(describeParked(task))
    }
    if (!json)
      printLine(`${countOf(tasks.length, 'task')} parked${tasks.length === limit ? ', or more' : ''}`)
  })
}

function describeParked({ task, reason, parkedAtMs }: ParkedTask): string {
  const time = new Date(parkedAtMs).toISOString().slice(0, 19)
  const from = task.op === 'copy' ? ` from ${task.from.join(',')}` : ''
  return `${time}Z  ${task.op} ${showName(task.path)}${from} to ${task.to}: ${showName(reason)}`
}

const retrySchema = z.object({ ids: z.array(z.string()).default([]), json: z.boolean(), ...accessShape })

export async function runQueueRetry(given: unknown): Promise<number | void> {
  const { ids, json, ...args } = parseArguments(retrySchema, given)
  await withQueue(args, async (queue) => {
    const retried = await queue.retry(ids.length === 0 ? undefined : ids)
    if (json) printJson({ retried })
    else printLine(`${countOf(retried, 'task')} due again`)
    if (retried < ids.length) {
      throw new CliError(`${countOf(ids.length - retried, 'task')} of these ids not parked (any more).`)
    }
  })
}

function withQueue(
  args: ClusterArguments & RedisAccessArguments,
  work: (queue: QueueAccess) => Promise<void>,
): Promise<void> {
  return withWatch(args, async (watch) => {
    const queue = await openQueueAccess(watch, args)
    try {
      await work(queue)
    } finally {
      await queue.close()
    }
  })
}
