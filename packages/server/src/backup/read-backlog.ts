// Reads from the log of a server's queue what each node still lacks, while the server may have the queue open.
import { crc32 } from '@backpack/protocol'
import { existsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../directory/data-directory.js'
import { refuse } from './problems.js'

const heading = 'backpack-queue 1'
const ids = z.union([z.string(), z.number()]).transform(String)
const taskSchema = z.object({ to: ids, from: z.array(ids) })

export interface PendingTask {
  readonly to: string
  readonly from: readonly string[]
}

export interface Backlog {
  /** Copies and deletes that are queued or parked, by their text in the queue. */
  readonly tasks: ReadonlyMap<string, PendingTask>
  /** Nodes that have missed more than the queue records. */
  readonly needRepair: ReadonlySet<string>
}

export async function readBacklog(directory: string): Promise<Backlog> {
  const path = join(directory, dataFiles.queue, 'tasks.log')
  const members = new Map<unknown, string>()
  const needRepair = new Set<string>()
  let isFirst = true
  for await (const line of existsSync(path) ? (await open(path)).readLines() : []) {
    if (isFirst && !heading.startsWith(line))
      refuse(`${path} has an unknown format`, 'Install a newer release.')
    isFirst = false
    const json = line.slice(9)
    if (json === '' || Number.parseInt(line.slice(0, 8), 16) !== crc32(Buffer.from(json))) continue
    const [kind, key, first, second] = JSON.parse(json) as [string, unknown, unknown, unknown]
    if (kind === 'add') members.set(key, String(second))
    else if (kind === 'done') members.delete(key)
    else if (kind === 'repair' && first === 0 && second === 0) needRepair.delete(String(key))
    else if (kind === 'repair') needRepair.add(String(key))
  }
  const tasks = new Map<string, PendingTask>()
  for (const member of members.values()) {
    const { data } = taskSchema.safeParse(JSON.parse(member))
    if (data !== undefined) tasks.set(member, data)
  }
  return { tasks, needRepair }
}
