// `backpack disk set-url`. The replica keeps its id and its record of comparisons, so the store at the new address must be the same one.
import { addServer } from '@backpack/cluster-model'
import { CliError, parseArguments, pathArgument } from '@backpack/command-line'
import { shellWord } from '@backpack/system'
import * as z from 'zod'
import { checkReplicas, replicaUrlOf } from '../../disks/check-places.js'
import { diskContextOf, findDisk } from '../disks/disk-commands.js'
import { editShape, printReport, withConfirmation } from '../run-edit.js'
import { withServer } from '../with-server.js'

const schema = z.object({ replica: pathArgument, url: z.string(), ...editShape })

export function runDiskSetUrl(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  const url = replicaUrlOf(args.url)
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    const { tree, snapshot } = context
    const node = findDisk(context, args.replica)
    const advice = `To copy its photos to another store: backpack disk replace ${shellWord(args.replica)} ${shellWord(url)}`
    if (node.localDirectory !== undefined)
      throw new CliError(`${args.replica} is a local disk, not a replica.`, { advice })
    const others = new Map([...snapshot.servers].filter(([id]) => id !== node.id))
    const [storeUuid] = await checkReplicas([url], { servers: others }, context)
    if (storeUuid !== node.storeUuid)
      throw new CliError(`The store at ${url} is not the one that was at ${node.url}. Nothing was changed.`, {
        advice,
      })
    const options = { dryRun: args.dryRun, signal }
    const report = await addServer(tree, { id: node.id, url, ifExists: 'update' }, options)
    const done = [`The replica that was at ${node.url} is at ${url}.`]
    printReport(await withConfirmation(tree, { ...report, done, warnings: [] }, options), args)
  })
}
