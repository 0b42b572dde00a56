// Finds what `backpack upload` has to send. It checks all files before the first byte is sent.
import { CliError, usageError } from '@backpack/command-line'
import { createWriteStream } from 'node:fs'
import { mkdtemp, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { Readable, Transform } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { guessContentType } from '@backpack/protocol'
import { readSteadyFile, type SourceItem } from '@backpack/transfer'
import { blobBytesMax } from '../engine/volume/needle-format.js'

const standardInput = '-'

/** Its origin is the path as the user gave it. */
export interface Upload extends SourceItem {
  readonly readFrom: string
  /** Fails with LENGTH_MISMATCH if the file is no longer as it was found. */
  open(): Readable
}

/**
 * `problems` has a line for each file that cannot be uploaded. Throws CliError if none can. release() removes the temporary copy of
 * standard input.
 */
export async function findUploads(
  paths: readonly string[],
  {
    name,
    allowEmpty = false,
    signal,
  }: { name: string | undefined; allowEmpty?: boolean; signal: AbortSignal },
): Promise<{ uploads: Upload[]; problems: string[]; release(): Promise<void> }> {
  let spool: string | undefined
  const release = async () => {
    if (spool !== undefined) await rm(spool, { recursive: true, force: true })
  }
  try {
    const readFrom = new Map<string, string>()
    if (paths.includes(standardInput)) {
      if (name === undefined) throw usageError('name: standard input has none; give one with --name')
      spool = await mkdtemp(join(tmpdir(), 'backpack-upload-'))
      readFrom.set(standardInput, await spoolInput(spool, signal))
    }
    const found = await Promise.all(
      paths.map((path) => inspectFile(path, { readFrom: readFrom.get(path) ?? path, name, allowEmpty })),
    )
    const checked = withoutSameNames(found)
    const uploads = checked.filter((each) => typeof each !== 'string')
    const problems = checked.filter((each) => typeof each === 'string')
    if (uploads.length === 0) throw new CliError(problems.join('\n'), { advice: 'Nothing was uploaded.' })
    return { uploads, problems, release }
  } catch (error) {
    await release()
    throw error
  }
}

async function inspectFile(
  path: string,
  { readFrom, name, allowEmpty }: { readFrom: string; name: string | undefined; allowEmpty: boolean },
): Promise<Upload | string> {
  const stats = await stat(readFrom).catch((error: NodeJS.ErrnoException) => error)
  if (stats instanceof Error) return `${path}: ${stats.code === 'ENOENT' ? whyMissing(path) : stats.message}`
  if (stats.isDirectory()) return `${path}: is a directory; \`backpack import\` imports directories`
  if (!stats.isFile()) return `${path}: is not a regular file; pipe it in and upload -`
  // Most empty files are what a full disk or a broken download has left.
  if (stats.size === 0 && !allowEmpty) return `${path}: is empty; \`backpack upload --allow-empty\` stores it`
  if (stats.size > blobBytesMax) return `${path}: is larger than 1 GB, the maximum size of a blob`
  const contentType = path === standardInput ? undefined : guessContentType(path)
  const sizeBytes = stats.size
  const open = () => Readable.from(readSteadyFile(readFrom, { sizeBytes }), { objectMode: false })
  return { kind: 'item', origin: path, readFrom, name: name ?? basename(path), sizeBytes, contentType, open }
}

/** Node shows each byte of an argument that is not UTF-8 as a replacement character. */
function whyMissing(path: string): string {
  if (!path.includes('\ufffd')) return 'there is no such file'
  return 'its name is not UTF-8; `backpack import` can import its folder with --name-encoding'
}

/** Of two files with one name, neither is uploaded: only the user knows which one is meant. */
function withoutSameNames(found: readonly (Upload | string)[]): (Upload | string)[] {
  const pathsByName = new Map<string, string[]>()
  for (const each of found)
    if (typeof each !== 'string')
      pathsByName.set(each.name, [...(pathsByName.get(each.name) ?? []), each.origin])
  return found.map((each) => {
    if (typeof each === 'string') return each
    const { origin, name } = each
    const other = pathsByName.get(name)?.find((path) => path !== origin)
    if (other === undefined) return each
    return `${origin} and ${other} would both be stored as ${name}; \`backpack import\` keeps the folders`
  })
}

/** Writes standard input to a file first, because the daemon must know the length. */
async function spoolInput(directory: string, signal: AbortSignal): Promise<string> {
  const path = join(directory, 'stdin')
  let sizeBytes = 0
  const limit = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      sizeBytes += chunk.length
      if (sizeBytes > blobBytesMax)
        done(new CliError('Standard input is larger than 1 GB, the maximum size of a blob'))
      else done(null, chunk)
    },
  })
  await pipeline(process.stdin, limit, createWriteStream(path, { mode: 0o600 }), { signal })
  return path
}
