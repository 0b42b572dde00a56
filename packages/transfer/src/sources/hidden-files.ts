// Files that a web server or a file manager has left among the photos. Some of them, such as .htpasswd, must not be served.

/** Of Windows, of ZIP files from a Mac, and of Synology. In lower case. */
const systemNames = new Set(['thumbs.db', 'desktop.ini', '__macosx', '@eadir'])
const examplesMax = 3

/** Whether the file, or a folder above it, is hidden or belongs to a system. `path` is below the root of the import. */
export function isHidden(path: string): boolean {
  return path.split('/').some((name) => name.startsWith('.') || systemNames.has(name.toLowerCase()))
}

export class HiddenFiles {
  count = 0
  readonly examples: string[] = []

  add(path: string): void {
    if (this.count++ < examplesMax) this.examples.push(path)
  }
}
