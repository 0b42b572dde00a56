// The undelivered events of a server are in its data directory, which a takeover or restore does not get.
import { bucketsMapCodec, LocalQueue, type ModelNodes, treePaths } from '@backpack/cluster-model'
import { printNote } from '@backpack/command-line'
import { join } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'

/**
 * Makes the server in `directory` tell each receiver that events were dropped. The oldest of them may be as old as the bucket. Call it
 * before the server can start, so that no kill loses the notice. It can be repeated.
 */
export async function noteLostEvents(directory: string, model: ModelNodes): Promise<void> {
  const buckets = bucketsMapCodec.decode(
    treePaths.bucketsMap,
    Buffer.from(model[treePaths.bucketsMap] ?? '{}'),
  )
  for (const [name, { events, createdAtMs }] of buckets) {
    if (events === undefined) continue
    await using replication = await LocalQueue.open({ directory: join(directory, dataFiles.queue) })
    await using queue = await replication.openEvents()
    await queue.requireRepair(events.id, Math.max(1, createdAtMs))
    printNote(
      `Warning: Bucket ${name} will send events to ${events.receiver}, first the notice that some were lost. If this is only a trial, run \`backpack bucket notify ${name} --off --force\` on it before you start it. \`backpack restore --drill\` does that for you.`,
    )
  }
}
