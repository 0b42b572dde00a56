import type { ParkedTask } from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  printJson,
  printLine,
  redisAccessArguments,
  showName,
  wholeNumberArgument,
} from '@backpack/command-line'
import { countOf } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { describeFigures } from '../status/describe-figures.js'
import { withServer } from '../with-server.js'

const parkedMax = 100_000
const accessShape = { ...clusterShape, ...redisAccessArguments }

const showSchema = z.object({ json: z.boolean(), ...accessShape })

export async function runQueueShow(given: unknown): Promise<number | void> {
  const { json, ...args } = parseArguments(showSchema, given)
  await withServer(args, async (server) => {
    const queue = await server.queue()
    const figures = await queue.figures()
    if (json) return printJson({ where: queue.where, ...figures })
    const { snapshot } = await server.watch()
    for (const line of [`Queue ${showName(queue.where)}`, ...describeFigures(figures, snapshot)])
      printLine(line)
  })
}

const parkedSchema = z.object({
  limit: wholeNumberArgument({ min: 1, max: parkedMax }),
  json: z.boolean(),
  ...accessShape,
})

export async function runQueueParked(given: unknown): Promise<number | void> {
  const { limit, json, ...args } = parseArguments(parkedSchema, given)
  await withServer(args, async (server) => {
    const queue = await server.queue()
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
  await withServer(args, async (server) => {
    const queue = await server.queue()
    const retried = await queue.retry(ids.length === 0 ? undefined : ids)
    if (json) printJson({ retried })
    else printLine(`${countOf(retried, 'task')} due again`)
    if (retried < ids.length) {
      throw new CliError(`${countOf(ids.length - retried, 'task')} of these ids not parked (any more).`)
    }
  })
}
