// Compacts a store through its daemon.
import { CliError } from '@backpack/command-line'
import { checksumOfBytes, type Secret } from '@backpack/protocol'
import { readText } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import type { CompactOptions, CompactResult } from '../maintenance/compact/compactor.js'
import { type CompactLine, compactLine, type CompactRequest, compactTarget } from '../http/compact-lines.js'
import { Daemon, systemErrorOf } from '@backpack/transfer'
import { explainUrl, errorResponseOf } from './explain-url.js'

const errorResponseBytesMax = 64 * 1024
const ifUnknown = 'Only a store of this release or a later one can be compacted while it runs.'

/** Like Store.compact(). Throws CliError if the daemon is unreachable or rejects the request, and the abort reason of the signal. */
export async function compactThrough(
  { url, secret }: { url: URL; secret: Secret | undefined },
  { signal, onProgress, onVolume, ...options }: CompactOptions,
): Promise<CompactResult> {
  await using daemon = new Daemon(url, { connectionsMax: 1, secret })
  const request: CompactRequest = options
  const body = Buffer.from(JSON.stringify(request))
  try {
    const response = await daemon.ask({
      method: 'POST',
      target: compactTarget,
      headers: { 'Content-Type': 'application/json' },
      body: { sizeBytes: body.length, open: () => body },
      checksum: secret && (await checksumOfBytes(body)),
      signal,
    })
    if (response.status !== 200)
      throw errorResponseOf(response.status, await readText(response.body, errorResponseBytesMax), ifUnknown)
    for await (const line of linesOf(response.body)) {
      if ('progress' in line) onProgress?.(line.progress)
      else if ('volume' in line) onVolume?.(line.volume)
      else if ('result' in line) return line.result
      else throw new CliError(`${line.error} (${line.code})`)
    }
  } catch (thrown) {
    signal?.throwIfAborted()
    throw explainUrl(systemErrorOf(thrown), url)
  }
  throw new CliError(`${url.origin} ended its answer early. Run the same command again to go on.`)
}

async function* linesOf(body: Readable): AsyncGenerator<CompactLine, void, undefined> {
  let rest = ''
  for await (const text of body.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + text).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (line !== '') yield compactLine.parse(JSON.parse(line))
  }
}
