// Searches every file of a directory for bytes, as someone with access to the disk could.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The files that have one of these texts anywhere. */
export function filesWith(directory: string, texts: readonly (string | Buffer)[]): string[] {
  for (let tries = 1; ; tries++) {
    try {
      return search(directory, texts)
    } catch (error) {
      // The store has removed a file meanwhile. Its bytes may be in a new one.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || tries === 10) throw error
    }
  }
}

function search(directory: string, texts: readonly (string | Buffer)[]): string[] {
  const files = readdirSync(directory, { withFileTypes: true, recursive: true }).filter((entry) =>
    entry.isFile(),
  )
  return files.flatMap((file) => {
    const bytes = readFileSync(join(file.parentPath, file.name))
    return texts
      .filter((text) => bytes.includes(text))
      .map((text) => `${file.name}: ${text.toString('latin1').slice(0, 40)}`)
  })
}
