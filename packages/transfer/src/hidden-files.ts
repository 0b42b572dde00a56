// Files that a web server or a file manager has left among the photos. Some of them, such as .htpasswd, must not be served.

/** Only the administrator can read these folders of ext4 and NTFS. In lower case. */
const fileSystemNames = ['lost+found', 'system volume information']
/** The files of Windows, of ZIP files from a Mac, and of Synology. In lower case. */
const systemNames = new Set(['thumbs.db', 'desktop.ini', '__macosx', '@eadir', ...fileSystemNames])
const examplesMax = 3

/** Whether the file, or a folder above it, is hidden or belongs to a system. `path` is below the root of the import. */
export function isHidden(path: string): boolean {
  return path.split('/').some((name) => name.startsWith('.') || systemNames.has(name.toLowerCase()))
}

/** Whether this is a folder that a file system keeps for itself. */
export function isOfFileSystem(path: string): boolean {
  return fileSystemNames.includes(path.slice(path.lastIndexOf('/') + 1).toLowerCase())
}

/** Whether the name alone shows that a hidden file is no image, for a file that cannot be read. */
export function isKnownSetting(path: string): boolean {
  return /(?:^|\/)(?:\.(?:htaccess|htpasswd|env|user\.ini|gitignore|ds_store)|thumbs\.db|desktop\.ini)$/i.test(
    path,
  )
}

export class HiddenFiles {
  count = 0
  readonly examples: string[] = []
  /** False if they are imported. */
  readonly areLeftOut: boolean

  constructor(areLeftOut: boolean) {
    this.areLeftOut = areLeftOut
  }

  add(path: string): void {
    if (this.count++ < examplesMax) this.examples.push(path)
  }
}
