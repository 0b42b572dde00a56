// Compacts a running store through `POST /-/compact`.
import { CliError } from '@backpack/command-line'
import { checksumOfBytes, type Secret } from '@backpack/protocol'
import {
  type CompactLine,
  compactLine,
  type CompactRequest,
  compactTarget,
  type ReportedCompaction,
  type ReportedProgress,
  type ReportedVolume,
  readText,
} from '@backpack/store-client'
import type { Readable } from 'node:stream'
import { Daemon, errorBodyBytesMax, systemErrorOf } from './daemon.js'

export interface CompactionOptions extends CompactRequest {
  readonly signal: AbortSignal
  readonly onProgress: (progress: ReportedProgress) => void
  readonly onVolume: (volume: ReportedVolume) => void
}

interface CompactedStore {
  readonly url: URL
  readonly secret: Secret | undefined
  /** Returns the error to throw if the store rejects the request. */
  readonly errorOf: (status: number, text: string) => Error
}

/** Like Store.compact(). Throws CliError, the system error of the connection, and the abort reason of the signal. */
export async function requestCompaction(
  { url, secret, errorOf }: CompactedStore,
  { signal, onProgress, onVolume, ...options }: CompactionOptions,
): Promise<ReportedCompaction> {
  const body = Buffer.from(JSON.stringify(options satisfies CompactRequest))
  await using daemon = new Daemon(url, { connectionsMax: 1, secret })
  try {
    const response = await daemon.request({
      method: 'POST',
      target: compactTarget,
      headers: { 'Content-Type': 'application/json' },
      body: { sizeBytes: body.length, open: () => body },
      checksum: secret && (await checksumOfBytes(body)),
      signal,
    })
    if (response.status !== 200)
      throw errorOf(response.status, await readText(response.body, errorBodyBytesMax))
    for await (const line of linesOf(response.body)) {
      if ('progress' in line) onProgress(line.progress)
      else if ('volume' in line) onVolume(line.volume)
      else if ('result' in line) return line.result
      else throw new CliError(`${line.error} (${line.code})`)
    }
    throw new CliError(`${url.origin} ended its response early. Run the same command again to resume.`)
  } catch (thrown) {
    signal.throwIfAborted()
    throw systemErrorOf(thrown)
  }
}

async function* linesOf(body: Readable): AsyncGenerator<CompactLine, void, undefined> {
  let rest = ''
  for await (const text of body.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + text).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (line !== '') yield compactLine.parse(JSON.parse(line))
  }
}
