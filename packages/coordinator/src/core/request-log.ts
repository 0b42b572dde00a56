// The optional log of requests, as JSON lines: see docs/design/formats/audit-log.md. No request waits for it. Each batch opens the
// file anew, so it can be rotated by renaming it, without a signal.
import { ClusterError, messageOf } from '@backpack/protocol'
import {
  appendLines,
  isDiskFull,
  type Jobs,
  jsonLine,
  type PeriodicJob,
  privateFileMode,
} from '@backpack/system'
import { type FileHandle, open } from 'node:fs/promises'
import { resolve } from 'node:path'

/** No field may contain a secret, a signature or the query of a link. */
export interface LoggedRequest {
  readonly api: 's3' | 'images' | 'console' | 'plain' | 'gateway'
  /** The access key whose secret signed the request. */
  readonly key: string | null
  /** A key that exists, and that the request named without proving it. */
  readonly claimedKey?: string | undefined
  /** Whether the signature was that of a link or a form, which anybody may have sent. */
  readonly presigned?: true | undefined
  readonly operation: string
  readonly bucket?: string | undefined
  readonly shard?: string | undefined
  readonly name?: string | undefined
  /** What a copy reads, as `bucket/name`. */
  readonly source?: string | undefined
  /** Instead of the bucket and the name, if they cannot be decoded. */
  readonly path?: string | undefined
  readonly address: string
  /** Null if the client left before the response. */
  readonly status: number | null
}

const batchMs = 50
const retryMs = 1_000
const queuedLengthMax = 16 * 1024 ** 2
/** No valid name is longer. */
const textLengthMax = 1_100
/** The plain API takes a query for a part of the name, and so does S3 if a client has encoded a link once too often. */
const queryStart = /\?|%3f/i
const signingParameter = /(?:signature|token|(?:[?&]|%3f|%26)s)(?:=|%3d)/i

export class RequestLog {
  /** Since the start. */
  lostLines = 0
  readonly #path: string
  readonly #job: PeriodicJob
  #queued: string[] = []
  #queuedLength = 0
  /** How many of the lost lines the file mentions. */
  #reportedLines = 0
  #takenLines = 0

  private constructor(path: string, jobs: Jobs) {
    this.#path = path
    this.#job = jobs.start({
      name: 'request-log',
      failure: 'the request log cannot be written, or not fast enough, so requests may be missing from it',
      waitMs: () => (this.#hasWork ? (this.#job.status.failing ? retryMs : batchMs) : undefined),
      run: () => this.#flush(),
    })
  }

  /** Creates the file if it is missing. Throws INVALID_OPTIONS if it cannot be written. */
  static async open(path: string, jobs: Jobs): Promise<RequestLog> {
    try {
      await (await openFile(path)).close()
    } catch (cause) {
      // A server must start on a full disk. The job reports the failure.
      if (isDiskFull(cause)) return new RequestLog(resolve(path), jobs)
      const problem = `The request log ${path} cannot be opened: ${messageOf(cause)}`
      throw new ClusterError('INVALID_OPTIONS', problem, { problems: [problem], cause })
    }
    return new RequestLog(resolve(path), jobs)
  }

  /** Never throws. Reads and refused requests get only half of the queue, so that a flood of them cannot hide a delete. */
  write(request: LoggedRequest): void {
    const { operation, status } = request
    const mayHaveChanged =
      !/^(?:Get|Head|List)/i.test(operation) && (status === null || status < 400 || status >= 500)
    if (this.#queuedLength >= (mayHaveChanged ? queuedLengthMax : queuedLengthMax / 2)) {
      this.lostLines++
      return
    }
    const line = jsonLine({
      time: new Date().toISOString(),
      api: request.api,
      key: request.key,
      claimedKey: request.claimedKey,
      presigned: request.presigned,
      operation,
      bucket: loggable(request.bucket),
      shard: loggable(request.shard),
      name: loggable(request.name),
      source: loggable(request.source),
      path: loggable(request.path),
      address: request.address,
      status,
    })
    if (this.#queued.push(line) === 1) this.#job.runWithin(batchMs)
    this.#queuedLength += line.length
  }

  /** Returns how many lines were lost since the previous call. */
  takeLostLines(): number {
    const lost = this.lostLines - this.#takenLines
    this.#takenLines = this.lostLines
    return lost
  }

  /** Writes what is queued. Idempotent. */
  async close(): Promise<void> {
    await this.#job.close()
    if (this.#hasWork) await this.#flush().catch((error: unknown) => this.#job.noteFailure(error))
  }

  get #hasWork(): boolean {
    return this.#queued.length > 0 || this.lostLines > this.#reportedLines
  }

  /** While the file cannot be opened, the lines stay queued. A write that fails is not repeated, because it may have written a part. */
  async #flush(): Promise<void> {
    const file = await openFile(this.#path)
    const lines = this.#queued
    const lost = this.lostLines - this.#reportedLines
    this.#queued = []
    this.#queuedLength = 0
    try {
      const gap = lost === 0 ? '' : jsonLine({ time: new Date().toISOString(), lost })
      await appendLines(file, Buffer.from(lines.join('') + gap))
      this.#reportedLines += lost
    } catch (error) {
      this.lostLines += lines.length
      throw error
    } finally {
      await file.close()
    }
    if (lost > 0) this.#job.noteFailure(new Error('Lines were lost'), { lost })
  }
}

/** A write to a pipe could wait forever. */
async function openFile(path: string): Promise<FileHandle> {
  const file = await open(path, 'a+', privateFileMode)
  let isRegular = false
  try {
    isRegular = (await file.stat()).isFile()
    if (!isRegular) throw new Error('it is not a regular file')
    return file
  } finally {
    if (!isRegular) await file.close()
  }
}

/** Cuts a text that is too long or ends with a signed query, and marks the cut with an ellipsis. */
function loggable(text: string | undefined): string | undefined {
  if (text === undefined || text === '') return undefined
  const mark = text.search(queryStart)
  const isSigned = mark >= 0 && signingParameter.test(text.slice(mark))
  const length = Math.min(isSigned ? mark : text.length, textLengthMax)
  return length === text.length ? text : `${text.slice(0, length)}…`
}
