// What the old place holds, and what the bucket must therefore serve. It knows this from what was written, and never reads the origin.
// For each name, the last write wins, whether it went to the origin or, during the move, to the bucket.
import type { OldPlace } from './old-places.js'

export interface OldFile {
  readonly path: string
  /** In the bucket. Undefined if it cannot have one until it is renamed. */
  readonly name: string | undefined
  readonly bytes: Buffer
  /**
   * - `plain` is served from the start, and `awkward` after a remedy.
   * - `unfit` is like `awkward`, but a remedy may also tell the owner to keep it elsewhere.
   * - `litter` is hidden, and no image. `dead-end` is a link to nothing that belongs in the bucket.
   * - `unlisted` is an object that MinIO omits from listings.
   */
  readonly kind: 'plain' | 'awkward' | 'unfit' | 'litter' | 'dead-end' | 'unlisted'
  /** It is neither replaced nor removed during the move, because that would affect another file too. */
  readonly isFixed?: boolean
  readonly headers?: Readonly<Record<string, string>>
}

/** The bytes of an object, or undefined for 404. */
export type Content = Buffer | undefined

export class OldSite {
  readonly place: OldPlace
  readonly prefix: string
  readonly isRails: boolean
  /** By path. */
  readonly files = new Map<string, OldFile>()
  /** By name: what a read may return while the owner has followed no remedy, and what it may return after `--off`. */
  readonly allowed = new Map<string, { meanwhile: Content[]; atEnd: Content[] }>()
  readonly #superseded = new Set<string>()
  readonly #image: Buffer
  #photos = 0

  constructor(place: OldPlace, options: { prefix: string; isRails: boolean; image: Buffer }) {
    this.place = place
    this.prefix = options.prefix
    this.isRails = options.isRails
    this.#image = options.image
  }

  /** The source and its options, for `import` and `bucket origin`. */
  get words(): string[] {
    const prefix = this.prefix === '' ? [] : ['--prefix', this.prefix]
    return [...this.place.words, ...prefix, ...(this.isRails ? ['--layout', 'rails'] : [])]
  }

  /** A JPEG that ends with its number. */
  newPhoto(sizeBytes = this.#image.length + 20 + (this.#photos % 50)): Buffer {
    const label = `photo ${++this.#photos}`.padStart(sizeBytes - this.#image.length)
    return Buffer.concat([this.#image, Buffer.from(label)])
  }

  pathOf(key: string): string {
    return this.isRails ? `${key.slice(0, 2)}/${key.slice(2, 4)}/${key}` : this.place.folder + key
  }

  /** Stores a file as the old application would. Bytes such as `\xe9` in the key are Latin-1. */
  add(key: string, more: Partial<OldFile> = {}): Promise<OldFile> {
    const decoded = key.replaceAll(/\\x(\w\w)/g, (_, hex: string) =>
      Buffer.from(hex, 'hex').toString('latin1'),
    )
    const name = this.prefix + decoded
    return this.write({ path: this.pathOf(key), name, bytes: this.newPhoto(), kind: 'plain', ...more })
  }

  async write(file: OldFile): Promise<OldFile> {
    // The manual has this limit: a file that is dated before an upload or delete counts as superseded by it.
    await this.place.write(file.path, file.bytes, { mayBackdate: !this.#superseded.has(file.name ?? '') })
    this.record(file)
    return file
  }

  /** For a file that is in the old place already. */
  record(file: OldFile): void {
    const { path, name, bytes, kind } = file
    this.files.set(path, file)
    if (name === undefined) return
    const isServed = kind === 'plain' || kind === 'unlisted'
    this.allowed.set(name, {
      meanwhile: [...(this.allowed.get(name)?.meanwhile ?? []), bytes, ...(isServed ? [] : [undefined])],
      atEnd: kind === 'unlisted' ? [bytes, undefined] : [bytes],
    })
  }

  /** The bucket keeps what it has, which depends on how far the copy had come. */
  async remove({ path, name, bytes }: OldFile): Promise<void> {
    await this.place.remove(path)
    this.files.delete(path)
    const allowed = this.allowed.get(name ?? '')
    if (allowed === undefined || !allowed.atEnd.includes(bytes)) return
    allowed.meanwhile.push(undefined)
    allowed.atEnd = [...allowed.meanwhile]
  }

  /** For an upload or delete that the bucket has acknowledged during the move. */
  supersede(name: string, content: Content): void {
    this.#superseded.add(name)
    this.allowed.set(name, { meanwhile: [content], atEnd: [content] })
  }

  /** Once an object has been requested, it is no excuse that MinIO does not list it. */
  noteRequest({ name = '', kind, bytes }: OldFile): void {
    const allowed = this.allowed.get(name)
    if (kind === 'unlisted' && allowed?.atEnd.includes(bytes) === true) allowed.atEnd = [bytes]
  }

  /** Returns what is wrong with this result of a read. */
  judge(name: string, got: Content, when: 'meanwhile' | 'atEnd'): string[] {
    const allowed = this.allowed.get(name)?.[when] ?? [undefined]
    if (allowed.some((each) => (each && got ? each.equals(got) : each === got))) return []
    const label = (content: Content) => content?.toString('latin1').slice(-20).trim() ?? '404'
    const verdict = allowed.some(Boolean) ? 'Lost' : this.allowed.has(name) ? 'Revived' : 'Exposed'
    const problem = `${name} is "${label(got)}" instead of "${allowed.map(label).join('" or "')}"`
    return [`${when === 'atEnd' ? verdict : 'Wrong during the move'}: ${problem}`]
  }
}
