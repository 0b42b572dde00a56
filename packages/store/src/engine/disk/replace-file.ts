// Replaces a small file atomically. After a power cut it has the old contents or the new ones, never a mixture.
import type { DiskFiles } from './disk-files.js'
import { writeFully } from './whole-io.js'

/** When it resolves, the new contents are durable. `directory` is the one that has the file. */
export async function replaceFile(
  files: DiskFiles,
  { directory, path, text }: { directory: string; path: string; text: string },
): Promise<void> {
  const temporary = `${path}.tmp`
  await files.remove(temporary)
  const file = await files.open(temporary, 'wx+')
  try {
    await writeFully(file, [Buffer.from(text)], 0)
    await file.dataSync()
  } finally {
    await file.close()
  }
  await files.rename(temporary, path)
  await files.syncDirectory(directory)
}
