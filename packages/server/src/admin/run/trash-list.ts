import {
  parseArguments,
  pastTimeArgument,
  printLine,
  printLines,
  printNote,
  showName,
  toJson,
} from '@backpack/command-line'
import type { TrashEntry } from '@backpack/coordinator/core'
import { countOf, formatBytes, formatLocalTime } from '@backpack/system'
import * as z from 'zod'
import { commandText, describeNamesakes, folderText } from '../command-text.js'
import { findBucket, folderArgument } from '../history/find-bucket.js'
import { coreShape } from '../cluster-options.js'
import { withServer } from '../with-server.js'

const schema = z.object({
  folder: folderArgument,
  since: pastTimeArgument.optional(),
  json: z.boolean(),
  ...coreShape,
})

export async function runTrashList(given: unknown, signal: AbortSignal): Promise<void> {
  const { folder, since: sinceMs, json, ...args } = parseArguments(schema, given)
  const { prefix } = folder
  await withServer(
    args,
    async (server) => {
      const core = await server.core()
      const { name, createdAtMs, removed, namesakes } = await findBucket(core.tree, folder)
      if (removed !== undefined)
        printNote(`Bucket ${name} was removed at ${formatLocalTime(removed.removedAtMs)}.`)
      const bucket = removed === undefined ? core.bucket(name) : core.removedBucket(removed)
      const times = await core.versionTimes()
      const trash = await bucket.listTrash({ prefix, sinceMs: sinceMs && times.versionMsAt(sinceMs), signal })
      const total = { versions: 0, sizeBytes: 0 }
      async function* lines() {
        for await (const found of trash) {
          const entry = { ...found, replacedAtMs: times.clockMsOf(found.replacedAtMs) }
          if (!json && total.versions === 0) yield row(['change', 'time', 'restorable until', 'size', 'name'])
          total.versions++
          total.sizeBytes += entry.sizeBytes
          yield json ? toJson({ ...entry, restorableUntilMs: entry.restorableUntilMs ?? null }) : rowOf(entry)
        }
      }
      await printLines(lines(), signal)
      const text = folderText(folder.bucket, prefix)
      if (!json) {
        const since = sinceMs === undefined ? '' : ` since ${formatLocalTime(sinceMs)}`
        const size = total.versions === 0 ? '' : `, ${formatBytes(total.sizeBytes)}`
        printLine(`${countOf(total.versions, 'version')} in the trash of ${showName(text)}${since}${size}`)
        if (total.versions > 0)
          printNote(
            `To plan their return, run: ${commandText(args, ['rewind', text, '--to', 'TIME', '--restore-newer'])}`,
          )
      }
      const { completeSinceMs } = trash
      if (completeSinceMs === Infinity) printNote('The history is incomplete, so versions may be missing.')
      else if (completeSinceMs > Math.max(createdAtMs, sinceMs ?? 0))
        printNote(`The history is complete since ${formatLocalTime(completeSinceMs)}.`)
      for (const line of describeNamesakes(args, namesakes)) printNote(line)
    },
    { signal },
  )
}

function rowOf({ name, deleted, replacedAtMs, restorableUntilMs, sizeBytes }: TrashEntry): string {
  return row([
    deleted ? 'deleted' : 'overwritten',
    formatSecond(replacedAtMs),
    restorableUntilMs === undefined ? 'compaction' : formatSecond(restorableUntilMs),
    formatBytes(sizeBytes),
    showName(name),
  ])
}

/** The widths are fixed, because the rows are printed as they arrive. */
function row([change, time, until, size, name]: readonly [string, string, string, string, string]): string {
  return [change.padEnd(11), time.padEnd(25), until.padEnd(25), size.padStart(9), name].join('  ')
}

/** Rounds to a second before the event, so that a rewind to the time of a deletion undoes it. */
function formatSecond(timeMs: number): string {
  return formatLocalTime(Math.floor((timeMs - 1) / 1_000) * 1_000)
}
