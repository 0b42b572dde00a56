// Without --file, `backpack import uploads photos` would create a single store in ./photos. Beside a server with a bucket of that name,
// the owner has meant the bucket.
import { CliError, exitCodes, parseArguments, showName } from '@backpack/command-line'
import { shellWord } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { commandText } from '../history/command-text.js'
import { readConfiguration } from '../with-server.js'

const schema = z.object({
  command: z.enum(['import', 'export']),
  /** What was given as the directory of a single store. If that is the directory of a server, it is `file` too. */
  directory: z.string(),
  source: z.string().default('SOURCE'),
  target: z.string().default('TARGET'),
  ...clusterShape,
})

/** Throws CliError with the right command, unless the name is that of no bucket. */
export async function refuseBucketName(given: unknown): Promise<void> {
  const { command, directory, source, target, ...args } = parseArguments(schema, given)
  // A server that cannot be read must not prevent work on a single store.
  const snapshot = await readConfiguration(args).catch(() => undefined)
  const buckets = [...(snapshot?.buckets.keys() ?? [])]
  const refuse = (problem: string, bucket: string, otherwise: readonly string[] = []): never => {
    const words = command === 'import' ? [source, bucket] : [bucket, target]
    const line = commandText({ ...args, file: args.file ?? snapshot?.dataDirectory }, [command, ...words])
    const advice = [`To ${command === 'import' ? 'import into' : 'export'} the bucket: ${line}`, ...otherwise]
    throw new CliError(`${showName(directory)} ${problem}. Nothing was changed.`, {
      advice: advice.join('\n'),
      exitCode: exitCodes.usage,
    })
  }
  if (args.file !== undefined)
    refuse(
      'is the directory of a server, not of a single store',
      buckets.length === 1 ? buckets.join() : 'BUCKET',
    )
  if (!buckets.includes(directory)) return
  const asStore = `To create a single store of that name, write ${shellWord(`./${directory}`)}.`
  refuse('is no directory, but a bucket of the server', directory, command === 'import' ? [asStore] : [])
}
