// Lists the ranges of the volumes that erasure has overwritten, so that a backup need not compare the others. The log may be deleted
// at any time: a backup that does not find its mark compares whole volumes. docs/design/formats/erasure-log.md is the specification.
import { isShortage } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { DiskFiles } from '../disk/disk-files.js'
import { replaceFile } from '../disk/replace-file.js'
import { readAt, writeFully } from '../disk/whole-io.js'

/** In the folder of the volumes. */
export const erasureLogName = '00000000.index.erasures.tmp'

const header = 'erasures 1\n'
/** A longer log is cut to half of this size, which is enough for more than 100,000 erasures. */
const logBytesMax = 16 * 1024 * 1024

export interface ErasedRange {
  readonly offsetBytes: number
  readonly lengthBytes: number
}

export interface ErasureLogContext {
  readonly files: DiskFiles
  /** The folder of the volumes. */
  readonly directory: string
  readonly log: DaemonLog
}

/** Creates the log unless it exists. Never rejects, because a store works without it. */
export async function startErasureLog({ files, directory, log }: ErasureLogContext): Promise<void> {
  const path = join(directory, erasureLogName)
  if (existsSync(path)) return
  await replaceFile(files, { directory, path, text: header + newMark() }).catch((err: unknown) =>
    log.warn({ err }, 'the erasure log could not be created, so backups read more than usual'),
  )
}

/**
 * Logs the ranges durably, calls `overwrite`, and then logs a mark. So every range before a mark is no longer being written. Calls
 * must not overlap. Throws what `overwrite` throws, and the error of the disk if the log can be neither written nor removed.
 */
export async function logErasure(
  context: ErasureLogContext,
  { volumeId, ranges }: { readonly volumeId: number; readonly ranges: readonly ErasedRange[] },
  overwrite: () => Promise<void>,
): Promise<void> {
  const { files, directory, log } = context
  const lines = ranges.map(({ offsetBytes, lengthBytes }) =>
    lineOf(`${volumeId} ${offsetBytes} ${lengthBytes}`),
  )
  await startErasureLog(context)
  try {
    await append(context, lines.join(''))
  } catch (err) {
    if (isShortage(err)) throw err
    // Erasure must go on, also on a full disk. A log that lacks these ranges would hide them from the backup.
    await files.remove(join(directory, erasureLogName))
    await files.syncDirectory(directory)
    log.warn({ err }, 'the erasure log could not be written, so the next backup reads more than usual')
  }
  await overwrite()
  // Without this mark, backups compare the ranges again until there is a later one.
  await append(context, newMark()).catch(() => undefined)
}

/** The log as it was at one moment. Another process may have the store open. */
export class LoggedErasures {
  readonly #text: string
  readonly #byMark = new Map<string, ReadonlyMap<number, ErasedRange[]> | undefined>()
  /** The latest mark. Bytes that are read from now on change only in ranges that are logged after it. */
  readonly mark: string | undefined

  /** `directory` is the folder of the volumes. A log that cannot be read has no marks. */
  constructor(directory: string) {
    const text = readOrEmpty(join(directory, erasureLogName))
    // The overwriting of a range begins only when its line is complete.
    this.#text = text.startsWith(header) ? text.slice(0, text.lastIndexOf('\n') + 1) : ''
    this.mark = /^\nmark (\w+) /.exec(this.#text.slice(this.#text.lastIndexOf('\nmark ')))?.[1]
  }

  /** The ranges of the volume that were logged after the mark. Undefined if the log lacks the mark, or is damaged after it. */
  since(mark: string, volumeId: number): readonly ErasedRange[] | undefined {
    if (!this.#byMark.has(mark)) this.#byMark.set(mark, this.#parseAfter(mark))
    const byVolume = this.#byMark.get(mark)
    return byVolume && (byVolume.get(volumeId) ?? [])
  }

  #parseAfter(mark: string): Map<number, ErasedRange[]> | undefined {
    const start = this.#text.lastIndexOf(lineOf(`mark ${mark}`))
    if (start === -1) return undefined
    const byVolume = new Map<number, ErasedRange[]>()
    for (const line of this.#text.slice(start, -1).split('\n')) {
      if (lineOf(line.slice(0, line.lastIndexOf(' '))) !== `${line}\n`) return undefined
      if (line.startsWith('mark ')) continue
      const [volumeId = 0, offsetBytes = 0, lengthBytes = 0] = line.split(' ', 3).map(Number)
      const ranges = byVolume.get(volumeId) ?? []
      ranges.push({ offsetBytes, lengthBytes })
      byVolume.set(volumeId, ranges)
    }
    return byVolume
  }
}

async function append({ files, directory }: ErasureLogContext, lines: string): Promise<void> {
  const path = join(directory, erasureLogName)
  const file = await files.open(path, 'r+')
  let kept = ''
  try {
    const sizeBytes = await file.size()
    const isUsable = (await readAt(file, 0, header.length)).toString() === header
    if (isUsable && sizeBytes <= logBytesMax) {
      await writeFully(file, [Buffer.from(lines)], sizeBytes)
      return await file.dataSync()
    }
    if (isUsable) kept = (await readAt(file, sizeBytes - logBytesMax / 2, logBytesMax / 2)).toString()
  } finally {
    await file.close()
  }
  await replaceFile(files, { directory, path, text: header + kept.slice(kept.indexOf('\n') + 1) + lines })
}

/** A mark is random, so a directory that is restored from an earlier state never gets the same mark again. */
function newMark(): string {
  return lineOf(`mark ${randomBytes(8).toString('hex')}`)
}

function lineOf(fields: string): string {
  return `${fields} ${crc32(fields).toString(16).padStart(8, '0')}\n`
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'latin1')
  } catch (error) {
    if (isShortage(error)) throw error
    return ''
  }
}
