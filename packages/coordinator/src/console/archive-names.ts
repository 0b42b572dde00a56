// Turns keys into paths that are safe to unpack on Linux, macOS and Windows. Pure.

/** The limit of file systems is 255. The rest is for the number of a duplicate. */
const partBytesMax = 240
const extensionPattern = /\.[^.]{1,16}$/
/** Separators, drive letters, and characters that Windows refuses or that disguise an extension. */
const unsafeCharacters = /[\p{Cc}\p{Bidi_Control}<>:"\\|?*]/gu
const deviceName = /^(?=(?:con|prn|aux|nul|com[\d¹²³]|lpt[\d¹²³]|conin\$|conout\$) *(?:\.|$))/i

/** Gives each key its own path, even on a file system that ignores case, and never uses a path for both a file and a folder. */
export class ArchiveNames {
  /** The number of the last duplicate, by the folded path. */
  readonly #taken = new Map<string, number>()
  /** The path of each folder, by its prefix. */
  readonly #folders = new Map<string, string>()

  /** A key that ends with a slash is a folder if it is `isEmpty`, and so is its path. */
  pathOf(key: string, isEmpty: boolean): string {
    const parts = key.split('/')
    const name = parts.pop() ?? ''
    let prefix = ''
    let folder = ''
    for (const part of parts) {
      prefix += `${part}/`
      folder = this.#folders.get(prefix) ?? `${this.#take(folder, part)}/`
      this.#folders.set(prefix, folder)
    }
    return name === '' && isEmpty && folder !== '' ? folder : this.#take(folder, name)
  }

  #take(folder: string, part: string): string {
    const cleaned = part.replace(unsafeCharacters, '_').replace(deviceName, '_')
    const extension = extensionPattern.exec(cleaned)?.[0] ?? ''
    const stem = truncate(cleaned.slice(0, cleaned.length - extension.length), extension)
    const pathWith = (number: number) => {
      const name = `${stem}${number === 1 ? '' : ` (${number})`}${extension}`
      // Windows drops a final dot or space. This also covers `.` and `..`.
      return folder + name.replace(/(?:[. ]|^)$/, '_')
    }
    const first = fold(pathWith(1))
    let number = this.#taken.get(first) ?? 1
    while (this.#taken.has(fold(pathWith(number)))) number++
    this.#taken.set(fold(pathWith(number)), 1).set(first, number)
    return pathWith(number)
  }
}

function truncate(stem: string, extension: string): string {
  const room = new Uint8Array(partBytesMax - Buffer.byteLength(extension))
  return stem.slice(0, new TextEncoder().encodeInto(stem, room).read)
}

function fold(path: string): string {
  return path.toUpperCase().toLowerCase().normalize('NFD')
}
