// `erase.json` records the store's erasure deadline, so that other processes that read the directory can tell when a blob will be
// erased.
import { silentLog } from '@backpack/system'
import * as z from 'zod'
import { type DiskFiles, nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { StateFile } from '../../engine/disk/state-file.js'

const fileSchema = z.object({ eraseAfterMs: z.number() })

/** Undefined if the store does not erase. `path` is the data directory. */
export function readDeadline(path: string): number | undefined {
  return fileIn(path, nodeDiskFiles).read()?.eraseAfterMs
}

/** Without `eraseAfterMs` the file is removed. */
export async function writeDeadline(
  path: string,
  { files, eraseAfterMs }: { files: DiskFiles; eraseAfterMs?: number | undefined },
): Promise<void> {
  const file = fileIn(path, files)
  if (file.read()?.eraseAfterMs === eraseAfterMs) return
  await (eraseAfterMs === undefined ? file.remove() : file.write({ eraseAfterMs }))
}

function fileIn(path: string, files: DiskFiles): StateFile<z.infer<typeof fileSchema>> {
  return new StateFile({ files, path, log: silentLog }, 'erase.json', fileSchema)
}
