import { open, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { privateFileMode } from './private-files.js'

/** For a small file with one writer. After a power cut it has the old content or the new. The new one is durable on return. */
export async function replacePrivateFile(path: string, text: string): Promise<void> {
  await withSync(`${path}.tmp`, 'w', text)
  await rename(`${path}.tmp`, path)
  await withSync(dirname(path), 'r')
}

async function withSync(path: string, flags: string, text?: string): Promise<void> {
  const file = await open(path, flags, privateFileMode)
  try {
    if (text !== undefined) await file.writeFile(text)
    await file.sync()
  } finally {
    await file.close()
  }
}
