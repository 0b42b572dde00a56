// `backpack-cluster nginx`: prints, writes or keeps up to date the configuration of one tier of the edge.
import { type ClusterSnapshot } from '@backpack/cluster-model'
import { CliError, exitCodes, parseArguments, printNote } from '@backpack/command-line'
import { clusterShape } from '../cluster-options.js'
import { type CheckResult, checkText, replaceFile } from '../nginx/configuration-file.js'
import { followModel, InstalledConfiguration } from '../nginx/watch-configuration.js'
import { generateNginx } from '../nginx/generate-nginx.js'
import { nginxShape, toNginxOptions } from '../nginx/nginx-arguments.js'
import * as z from 'zod'
import { readConfiguration, withServer } from '../with-server.js'

const schema = z.object({ ...nginxShape, ...clusterShape })

type Arguments = z.output<typeof schema>

export async function runNginx(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const options = toNginxOptions(args)
  if (args.watch && args.output !== undefined) {
    return keepUpToDate(new InstalledConfiguration(args.output, options, args.reloadCommand), args, signal)
  }
  // The other tiers depend only on their options, so they do not need the tree.
  const snapshot = args.tier === 'storage' ? await readConfiguration(args) : withoutShards
  const { text, warnings } = generateNginx(snapshot, options)
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
  await deliver(text, args)
  return exitCodes.done
}

const withoutShards: Pick<ClusterSnapshot, 'shards'> = { shards: new Map() }

async function deliver(text: string, { output, check }: Arguments): Promise<void> {
  if (output === undefined) {
    if (check) judge(await checkText(text), 'nothing is printed')
    process.stdout.write(text)
    return
  }
  const result = await replaceFile(output, text, { check })
  if (check) judge(result, `${output} is unchanged`)
  printNote(`${output} is written.`)
}

function judge(result: CheckResult, consequence: string): void {
  if (result.verdict === 'unchecked')
    printNote('nginx is not installed on this machine, so the configuration was not checked.')
  if (result.verdict === 'fine' && result.remarks !== '') printNote(result.remarks)
  if (result.verdict !== 'refused') return
  throw new CliError(`nginx rejects this configuration, ${consequence}:\n${result.reason}`)
}

async function keepUpToDate(
  installed: InstalledConfiguration,
  args: Arguments,
  signal: AbortSignal,
): Promise<number> {
  await withServer(args, async (server) => {
    const watch = await server.watch()
    printNote(`Keeping ${installed.path} up to date with the cluster configuration. Press Ctrl-C to stop.`)
    return followModel(watch, (snapshot) => installed.bringUpTo(snapshot), { signal })
  })
  return exitCodes.done
}
