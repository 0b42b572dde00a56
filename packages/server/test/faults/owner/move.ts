// The move of the bucket `photos` from an origin: its beginning, with deletes of what was not fetched, and its end.
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { contentOf } from './disk-contents.js'
import type { Reference } from './reference.js'
import type { Site } from './site.js'
import { Violation } from './violation.js'

/** After an accident, the copy may never finish. */
const copyMsMax = 10_000

export interface Mover {
  readonly site: Site
  readonly reference: Reference
  read(key: string): Promise<number | string>
  /** Returns whether the delete was acknowledged. */
  remove(key: string): Promise<boolean>
  upload(key: string, isMultipart: boolean): Promise<void>
}

export class Move {
  readonly #owner: Mover
  readonly #folder: string
  /** The version that the origin has of each name. */
  readonly #files = new Map<string, number>()
  /** The deleted names, and whether a backup has the deletion. */
  readonly #deleted = new Map<string, boolean>()

  constructor(owner: Mover) {
    this.#owner = owner
    this.#folder = owner.site.newDirectory('files')
  }

  /** Returns whether the origin is set. It has new names, and outdated files for the keys that exist. */
  async begin(keys: readonly string[], choice: number): Promise<boolean> {
    const owner = this.#owner
    const { site, reference } = owner
    const prefix = `moved-${reference.keyOf.length}-`
    const [deleted, wiped, edited] = [`${prefix}deleted`, `${prefix}wiped`, `${prefix}edited`]
    const added = [deleted, wiped, edited, ...keys.filter((key) => !reference.keyOf.includes(key))]
    const outdated = keys.filter((key) => reference.live.has(key) && !reference.uncertain.has(key))
    for (const key of [...added, ...outdated]) this.#addFile(key)
    // At the low rate, the first file keeps the copy from reaching the others.
    writeFileSync(`${this.#folder}/0-${prefix}`, 'x'.repeat(60_000))
    const before = await Promise.all(outdated.map((key) => owner.read(key)))
    if ((await this.#command(this.#folder, '--rate', '1kb')).code !== 0) return false
    for (const key of added) reference.change(key, this.#files.get(key), site.realMs)
    if (choice % 2 === 0) await owner.read(deleted)
    if (await owner.remove(deleted)) this.#deleted.set(deleted, false)

    const { stdout } = await site.admin('rewind', `photos/${prefix}`, '--to', 'now', '--json')
    await owner.remove(wiped)
    await owner.upload(edited, choice % 5 === 0)
    await this.#copy()
    if (stdout !== '')
      await this.#undo(prefix, (JSON.parse(stdout) as { startedAtMs: number }).startedAtMs, [wiped, edited])

    if (this.#deleted.has(deleted) && typeof (await owner.read(deleted)) === 'number')
      throw new Violation(`Origin: ${deleted} has returned after its deletion`)
    for (const [at, key] of outdated.entries())
      if (typeof before[at] === 'number' && (await owner.read(key)) === this.#files.get(key))
        throw new Violation(`Origin: its file has replaced version ${before[at]} of ${key}`)
    return true
  }

  /** A file arrives late. For two choices of three, the owner follows the remedies. Returns whether the origin is removed. */
  async end(choice: number): Promise<boolean> {
    const { site, reference } = this.#owner
    const late = `late-${reference.keyOf.length}`
    this.#addFile(late)
    if (choice % 3 > 0) {
      await this.#copy()
      await this.#replaceConflicts()
    }
    const hadOrigin = (await this.#report()) !== undefined
    if ((await this.#command('--off')).code !== 0) return false
    // The server may have been restored from a backup without the origin.
    if (!hadOrigin) return true
    reference.change(late, this.#files.get(late), site.realMs)
    if ((await this.#owner.read(late)) === 'status 404')
      throw new Violation(`Origin: --off has succeeded, but ${late} is only in the origin`)
    return true
  }

  noteBackup(): void {
    for (const key of this.#deleted.keys()) this.#deleted.set(key, true)
  }

  /** After an accident, a deletion may be lost unless a backup has it. */
  noteAccident(): void {
    for (const [key, isSaved] of this.#deleted) if (!isSaved) this.#deleted.delete(key)
  }

  /** Lets the copy fetch what the accidents have destroyed, which includes the names whose deletions are lost. */
  async refetch(): Promise<void> {
    if ((await this.#report()) !== undefined) await this.#copy()
    else this.#deleted.clear()
  }

  async findRevived(): Promise<string | undefined> {
    for (const key of this.#deleted.keys())
      if (!this.#owner.reference.live.has(key) && typeof (await this.#owner.read(key)) === 'number')
        return `Recovery: ${key} has returned from the origin after its deletion`
    return undefined
  }

  /** The rewind must bring the origin's versions back, unless the history has a gap. */
  async #undo(prefix: string, toMs: number, keys: readonly string[]): Promise<void> {
    const { site, reference } = this.#owner
    const { stdout } = await site.admin(
      'rewind',
      `photos/${prefix}`,
      '--to',
      new Date(toMs).toISOString(),
      '--yes',
      '--json',
    )
    const { completeSinceMs } = JSON.parse(stdout || '{}') as { completeSinceMs?: number | null }
    for (const key of keys) {
      const found = await this.#owner.read(key)
      if (found === this.#files.get(key)) reference.change(key, found, site.realMs)
      else if ((completeSinceMs ?? Infinity) <= toMs && site.clockErrorMs === 0)
        throw new Violation(`Origin: after a rewind, a read of ${key} gets ${found}`)
    }
  }

  /** It may change only the names that --list has called conflicts. */
  async #replaceConflicts(): Promise<void> {
    const { site, reference } = this.#owner
    const lines = (await this.#command('--list', '--json')).stdout.split('\n').filter(Boolean)
    const listed = lines.map((line) => JSON.parse(line) as { name?: string; cause: string })
    const before = await Promise.all([...this.#files.keys()].map((key) => this.#owner.read(key)))
    await this.#command('--replace-conflicts')
    for (const [at, [key, id]] of [...this.#files].entries()) {
      if (before[at] === id || (await this.#owner.read(key)) !== id) continue
      if (!listed.some(({ name, cause }) => name === key && cause === 'conflict'))
        throw new Violation(`Origin: --replace-conflicts has replaced ${key}, which was no conflict`)
      reference.change(key, id, site.realMs)
    }
  }

  /** Begins a pass at the full rate, and gives it time to end. */
  async #copy(): Promise<void> {
    if ((await this.#command(this.#folder)).code !== 0) return
    const deadlineMs = performance.now() + copyMsMax
    while ((await this.#report())?.isCopied === false && performance.now() < deadlineMs) await sleep(200)
  }

  async #report(): Promise<{ isCopied: boolean } | undefined> {
    const { site } = this.#owner
    const { stdout } = await site.admin('status', '--json')
    site.transcript.pop()
    const { origins } = JSON.parse(stdout) as { origins?: { source: string; isCopied: boolean }[] }
    return origins?.find(({ source }) => source === this.#folder)
  }

  #addFile(key: string): void {
    const id = this.#owner.reference.newVersion(key)
    this.#files.set(key, id)
    writeFileSync(`${this.#folder}/${key}`, contentOf(id))
    this.#owner.site.note(`printf '${contentOf(id)}' > ${this.#folder}/${key}`)
  }

  #command(...words: string[]) {
    return this.#owner.site.admin('bucket', 'origin', 'photos', ...words)
  }
}
