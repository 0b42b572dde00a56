import {
  actAsOwner,
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
} from '@backpack/command-line'
import { countOf, formatBytes } from '@backpack/system'
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { DirectoryLock } from '../../engine/disk/directory-lock.js'
import { nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { LossRecorder } from '../../engine/recovery/loss-recorder.js'
import { isUnborn, readIdentity, volumesDirectory } from '../../engine/recovery/open-directory.js'
import { noteLog } from '../open-store.js'
import { type RebuiltIndex, rebuildIndex } from '../../engine/recovery/rebuild-index.js'
import { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import type { Place } from '../../engine/volume/needle-location.js'
import { volumeFilePattern } from '../../engine/volume/volume-file.js'

const schema = z.object({ directory: pathArgument, json: z.boolean(), quiet: z.boolean() })

export async function runRebuild(given: unknown, signal: AbortSignal): Promise<number> {
  const { directory, json, quiet } = parseArguments(schema, given)
  await readIdentity(directory, { files: nodeDiskFiles, writable: false, log: noteLog })
  actAsOwner(directory)
  const lock = await DirectoryLock.take(directory)
  try {
    const folder = volumesDirectory(directory)
    const names = await volumesIn(folder)
    const sizes = await Promise.all(names.map(async (name) => (await stat(join(folder, name))).size))
    const total = sizes.reduce((sum, sizeBytes) => sum + sizeBytes, 0)
    const progress = new Progress({ label: 'rebuilding', unit: 'bytes', total, enabled: !json && !quiet })
    const rebuilt: RebuiltIndex[] = []
    const keeper = { files: nodeDiskFiles, path: directory, writable: true, log: noteLog }
    const damaged = DamagedNeedles.open(keeper)
    const losses = new LossRecorder({ ...keeper, directory: folder })
    const watch = {
      losses,
      signal,
      onBytes: (bytes: number) => progress.advance(bytes),
      onDamagedNeedle: (place: Place) => damaged.note(place),
    }
    try {
      for (const name of names) {
        rebuilt.push(await rebuildIndex(folder, name, watch))
      }
    } finally {
      await damaged.saved()
      await losses.close()
      progress.stop()
    }
    if (json) printJson(rebuilt)
    else report(rebuilt, total)
    return exitCodes.done
  } finally {
    await lock.release()
  }
}

/** Leaves out volumes whose creation was interrupted. The next open removes them. */
async function volumesIn(folder: string): Promise<string[]> {
  const names: string[] = []
  for (const name of (await readdir(folder)).sort()) {
    if (volumeFilePattern.test(name) && !(await isUnborn(folder, name))) names.push(name)
  }
  return names
}

function report(rebuilt: readonly RebuiltIndex[], sizeBytes: number): void {
  const needles = rebuilt.reduce((sum, each) => sum + each.needles, 0)
  const volumes = `${countOf(rebuilt.length, 'volume')} (${formatBytes(sizeBytes)})`
  printLine(`Rebuilt the index logs of ${volumes}: ${countOf(needles, 'needle')}`)
  for (const { volumeId, damagedBytes, damagedNeedles } of rebuilt) {
    if (damagedBytes === 0 && damagedNeedles === 0) continue
    const lost = `${countOf(damagedNeedles, 'blob')} with damaged data, ${formatBytes(damagedBytes)} unknown`
    printNote(`Warning: volume ${volumeId} is damaged: ${lost}. \`backpack check\` shows the details.`)
  }
}
