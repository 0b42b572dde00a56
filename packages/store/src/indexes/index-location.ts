// Decides where an essential index is. LevelDB cannot even open without writing, so on a full disk the index is rebuilt in a temporary
// directory. It returns to the store when that has room again.
import { spaceOf } from '@backpack/system'
import { rmSync } from 'node:fs'
import fs from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { ballastOf } from '../engine/disk/ballast-files.js'
import type { IndexFolder } from './index-folder.js'

const mebibyte = 1024 * 1024
/** Index logs of this size are indexed within seconds. A larger index is better continued where it is. */
const quickLogBytesMax = 16 * mebibyte
/** /dev/shm is memory, so the index of a large store does not go there. */
const temporaryBytesMax = 512 * mebibyte
const releaseBytes = 2 * mebibyte
/** This much of the ballast is left to deletes. */
const keptBallastBytes = 4 * mebibyte
/** A quota does not show in the free space, so only another attempt reveals whether it is still exceeded. */
const returnCheckMs = { full: 5_000, quota: 600_000 }

export class IndexLocation {
  readonly #home: IndexFolder
  #temporary: string | undefined
  #hasTidied = false
  #checkedAtMs = 0
  #checkMs = returnCheckMs.full

  constructor(home: IndexFolder) {
    this.#home = home
  }

  get folder(): IndexFolder {
    return { uuid: this.#home.uuid, path: this.#temporary ?? this.#home.path }
  }

  /** Call it when the index has failed on a full disk, and is closed. Returns whether another attempt may succeed. */
  async makeRoom(logBytes: number): Promise<boolean> {
    if (this.#temporary !== undefined) {
      this.returnHome()
      return false
    }
    if (logBytes > quickLogBytesMax && this.#releaseBallast()) return true
    return (await this.#leaveHome(neededBytesOf(logBytes))) || this.#releaseBallast()
  }

  async canReturnHome(logBytes: number): Promise<boolean> {
    if (this.#temporary === undefined || performance.now() < this.#checkedAtMs + this.#checkMs) return false
    this.#checkedAtMs = performance.now()
    return (await freeBytesOf(dirname(this.#home.path))) > neededBytesOf(logBytes)
  }

  /** Removes the temporary directory, if there is one. Never throws. */
  returnHome(): void {
    if (this.#temporary !== undefined) removeIfPossible(this.#temporary)
    this.#temporary = undefined
  }

  /** Removes the temporary directories of killed processes, at the first call. Never rejects. */
  async removeLeftovers(): Promise<void> {
    if (this.#hasTidied) return
    this.#hasTidied = true
    for (const parent of temporaryParents())
      for (const name of await fs.readdir(parent).catch(() => []))
        if (name.startsWith(this.#prefix)) removeIfPossible(join(parent, name))
  }

  get #prefix(): string {
    return `backpack-${basename(this.#home.path)}-${this.#home.uuid}-`
  }

  #releaseBallast(): boolean {
    const ballast = ballastOf(dirname(this.#home.path))
    return ballast.sizeBytes >= keptBallastBytes + releaseBytes && ballast.release(releaseBytes)
  }

  async #leaveHome(neededBytes: number): Promise<boolean> {
    if (neededBytes > temporaryBytesMax) return false
    const seemsFree = (await freeBytesOf(dirname(this.#home.path))) > neededBytes
    this.#checkMs = seemsFree ? returnCheckMs.quota : returnCheckMs.full
    this.#checkedAtMs = performance.now()
    for (const parent of temporaryParents()) {
      if ((await freeBytesOf(parent)) < neededBytes) continue
      this.#temporary = await fs.mkdtemp(join(parent, this.#prefix)).catch(() => undefined)
      if (this.#temporary !== undefined) return true
    }
    return false
  }
}

/** LevelDB holds each entry in its log and in a table, and twice while it merges tables. */
function neededBytesOf(logBytes: number): number {
  return 4 * logBytes + 2 * mebibyte
}

function temporaryParents(): string[] {
  return process.platform === 'linux' ? [tmpdir(), '/dev/shm'] : [tmpdir()]
}

function freeBytesOf(path: string): Promise<number> {
  return spaceOf(path).then(
    ({ freeBytes }) => freeBytes,
    () => 0,
  )
}

function removeIfPossible(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true })
  } catch {
    // It belongs to another user, or is still open on Windows.
  }
}
