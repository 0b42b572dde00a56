// Compacts a store and undeletes its blobs through its daemon.
import { checksumOfBytes, pathOfName, type Secret, versionPattern } from '@backpack/protocol'
import { type NodeResponse, readDeferredJson, readText } from '@backpack/store-client'
import { randomInt } from 'node:crypto'
import type { BlobInfo } from '../engine/blob/blob-info.js'
import { undeleteTarget } from '../http/blob-target.js'
import { Daemon, systemErrorOf } from '@backpack/transfer'
import type { DeletedVersions } from '../maintenance/undelete/deleted-versions.js'
import { formatVersion, nextVersion, parseVersion } from '../engine/volume/blob-version.js'
import { explainUrl, errorResponseOf } from './explain-url.js'
import { CliError } from '@backpack/command-line'
import type { Readable } from 'node:stream'
import type { CompactOptions, CompactResult } from '../maintenance/compact/compactor.js'
import { type CompactLine, compactLine, type CompactRequest, compactTarget } from '../http/compact-lines.js'
import * as z from 'zod'

const errorResponseBytesMax = 64 * 1024
const conflictsMax = 3

const versionSchema = z
  .string()
  .regex(versionPattern)
  .transform((text) => BigInt(`0x${text}`))

/** A later release may add fields. */
const blobSchema = z.looseObject({
  name: z.string(),
  sizeBytes: z.number(),
  version: versionSchema,
  checksum: z.number(),
  etag: z.string(),
  contentType: z.string().optional(),
  modifiedAtMs: z.number(),
  headers: z.record(z.string(), z.string()).optional(),
  expiresAtMs: z.number().optional(),
  location: z.object({ volumeId: z.number(), offsetBytes: z.number(), lengthBytes: z.number() }),
})

const versionsSchema = z.object({
  present: versionSchema.optional(),
  versions: z.array(blobSchema.extend({ replacedAtMs: z.number().optional(), deleted: z.boolean() })),
  keepDeletedMs: z.number().optional(),
})

export interface StoreAddress {
  readonly url: URL
  readonly secret: Secret | undefined
}

/**
 * Like Store.deletedVersions(). Throws CliError if the daemon is unreachable or rejects the request, and the abort reason of the
 * signal.
 */
export function listThrough(
  store: StoreAddress,
  name: string,
  signal: AbortSignal,
): Promise<DeletedVersions> {
  return withDaemon(store, signal, async (daemon) => {
    const response = await daemon.request({ method: 'GET', target: targetOf(name), signal })
    return versionsSchema.parse(await resultOf(response)) as DeletedVersions
  })
}

/** Like Store.undelete(), with the errors of listThrough(). */
export function undeleteThrough(
  store: StoreAddress,
  { name, version }: { readonly name: string; readonly version: bigint | undefined },
  signal: AbortSignal,
): Promise<BlobInfo> {
  const body = Buffer.from(JSON.stringify(version === undefined ? {} : { version: formatVersion(version) }))
  return withDaemon(store, signal, async (daemon) => {
    const checksum = store.secret && (await checksumOfBytes(body))
    let present: bigint | undefined
    for (let conflicts = 0; ; conflicts++) {
      // A signed write states its version, so that a later replay changes nothing.
      const newVersion = nextVersion({ nowMs: Date.now(), present, storeId: randomInt(65_536) })
      const versioned = store.secret && { 'X-Backpack-Version': formatVersion(newVersion) }
      const response = await daemon.request({
        method: 'POST',
        target: targetOf(name),
        headers: { 'Content-Type': 'application/json', ...versioned },
        body: { sizeBytes: body.length, open: () => body },
        checksum,
        signal,
      })
      present = parseVersion(String(response.headers['x-backpack-version']))
      if (response.status !== 409 || present === undefined || conflicts === conflictsMax)
        return blobSchema.parse(await resultOf(response)) as BlobInfo
      await readText(response.body, errorResponseBytesMax)
    }
  })
}

/** Like Store.compact(), with the errors of listThrough(). */
export function compactThrough(
  store: StoreAddress,
  { signal, onProgress, onVolume, ...options }: CompactOptions,
): Promise<CompactResult> {
  const body = Buffer.from(JSON.stringify(options satisfies CompactRequest))
  return withDaemon(store, signal, async (daemon) => {
    const response = await daemon.request({
      method: 'POST',
      target: compactTarget,
      headers: { 'Content-Type': 'application/json' },
      body: { sizeBytes: body.length, open: () => body },
      checksum: store.secret && (await checksumOfBytes(body)),
      signal,
    })
    const ifUnknown = 'Compacting a running store requires version 1.1.0 or later.'
    if (response.status !== 200)
      throw errorResponseOf(response.status, await readText(response.body, errorResponseBytesMax), ifUnknown)
    for await (const line of linesOf(response.body)) {
      if ('progress' in line) onProgress?.(line.progress)
      else if ('volume' in line) onVolume?.(line.volume)
      else if ('result' in line) return line.result
      else throw new CliError(`${line.error} (${line.code})`)
    }
    throw new CliError(`${store.url.origin} ended its response early. Run the same command again to resume.`)
  })
}

function targetOf(name: string): string {
  return undeleteTarget + pathOfName(name).slice(1)
}

async function withDaemon<Result>(
  { url, secret }: StoreAddress,
  signal: AbortSignal | undefined,
  work: (daemon: Daemon) => Promise<Result>,
): Promise<Result> {
  await using daemon = new Daemon(url, { connectionsMax: 1, secret })
  try {
    return await work(daemon)
  } catch (thrown) {
    signal?.throwIfAborted()
    throw explainUrl(systemErrorOf(thrown), url)
  }
}

async function resultOf(response: NodeResponse): Promise<unknown> {
  const { status, text } = await readDeferredJson(response)
  if (status === 200) return JSON.parse(text) as unknown
  throw errorResponseOf(status, text, 'Restoring deleted blobs requires a store of version 1.1.0 or later.')
}

async function* linesOf(body: Readable): AsyncGenerator<CompactLine, void, undefined> {
  let rest = ''
  for await (const text of body.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + text).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (line !== '') yield compactLine.parse(JSON.parse(line))
  }
}
