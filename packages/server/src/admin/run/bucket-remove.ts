// `bucket remove`: removes an empty bucket, like DeleteBucket.
import { confirmEdits, processActor } from '@backpack/cluster-model'
import { CliError, parseArguments, printJson, printLine, printNote } from '@backpack/command-line'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { commandText } from '../command-text.js'
import { withBucket } from '../transfer/with-bucket.js'

const schema = z.object({ name: z.string(), json: z.boolean(), ...coreShape })

export function runBucketRemove(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, ...args } = parseArguments(schema, given)
  const command = (...words: string[]) => commandText(args, words)
  return withBucket({ ...args, bucket: name, wait: 0, parallel: 1 }, signal, async (_photos, core) => {
    const bucket = core.bucket(name)
    const { origin, events } = bucket.model()
    if (origin !== undefined)
      throw new CliError(`Bucket ${name} has an origin.`, { advice: 'Finish or cancel the move first.' })
    if (events !== undefined)
      throw new CliError(`Bucket ${name} has a webhook.`, {
        advice: `First run: ${command('bucket', 'notify', name, '--off')}`,
      })
    const outcome = await bucket.remove(processActor('command'))
    if (outcome === 'not empty')
      throw new CliError(`Bucket ${name} is not empty, so it was not removed.`, {
        advice: `Delete its objects in the console or with an S3 client. To see them: ${command('list', name)}`,
      })
    if (outcome !== 'removed')
      throw new CliError(`Bucket ${name} was not removed yet (${outcome}).`, {
        advice: 'Repeat the command in a few minutes.',
      })
    for (const warning of await confirmEdits(core.tree, { signal })) printNote(`Warning: ${warning}.`)
    if (args.json) printJson({ bucket: name, removed: true })
    else printLine(`Removed bucket ${name}, with its settings and the access of its keys.`)
  })
}
