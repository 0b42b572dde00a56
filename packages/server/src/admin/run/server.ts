import { addServer, removeServer } from '@backpack/cluster-model'
import { formatTable, parseArguments, printJson, printLine, showName } from '@backpack/command-line'
import { countOf } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { editShape, runEdits } from '../run-edit.js'
import { readConfiguration } from '../with-server.js'

const addSchema = z.object({ id: z.string(), url: z.string(), update: z.boolean(), ...editShape })

export function runServerAdd(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { id, url, update, ...args } = parseArguments(addSchema, given)
  const request = { id, url, ifExists: update ? 'update' : 'refuse' } as const
  return runEdits(args, signal, [(tree, options) => addServer(tree, request, options)])
}

const removeSchema = z.object({ ids: z.array(z.string()), ...editShape })

export function runServerRemove(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { ids, ...args } = parseArguments(removeSchema, given)
  return runEdits(
    args,
    signal,
    ids.map((id) => (tree, options) => removeServer(tree, { id }, options)),
  )
}

const listSchema = z.object({ json: z.boolean(), ...clusterShape })

export async function runServerList(given: unknown): Promise<number | void> {
  const { json, ...args } = parseArguments(listSchema, given)
  const { setup, servers, shards } = await readConfiguration(args)
  const rows = [...servers.values()].map(({ id, host, port, url, localDirectory: directory }) => {
    const all = [...shards.values()]
    const shard = all.find(({ nodes }) => nodes.some((node) => node.id === id))
    const left = all.find(({ leaving }) => leaving?.some((node) => node.id === id))
    return { id, host, port, url, directory, shard: shard?.id ?? null, ...(left && { leaving: left.id }) }
  })
  if (json) return printJson(rows)
  const hasLocal = setup !== 'daemons'
  const cells = rows.map(({ id, url, directory = '', shard, leaving }) => {
    const membership = shard ?? (leaving === undefined ? 'none' : `${leaving}, leaving`)
    return [id, url, membership, ...(hasLocal ? [showName(directory)] : [])]
  })
  const headings = ['store', 'address', 'shard', ...(hasLocal ? ['directory'] : [])]
  for (const line of formatTable(headings, cells)) printLine(line)
  printLine(countOf(rows.length, 'store'))
}
