// Undeletes the blobs of a store through its daemon.
import { checksumOfBytes, pathOfName, type Secret, versionPattern } from '@backpack/protocol'
import { type NodeResponse, readDeferredJson, readText } from '@backpack/store-client'
import { randomInt } from 'node:crypto'
import type { BlobInfo } from '../engine/blob/blob-info.js'
import { undeleteTarget } from '../http/blob-target.js'
import { Daemon, systemErrorOf } from '@backpack/transfer'
import type { DeletedVersions } from '../maintenance/undelete/deleted-versions.js'
import { formatVersion, nextVersion, parseVersion } from '../engine/volume/blob-version.js'
import { explainUrl, errorResponseOf } from './explain-url.js'
import * as z from 'zod'

const errorResponseBytesMax = 64 * 1024
const conflictsMax = 3

const versionSchema = z
  .string()
  .regex(versionPattern)
  .transform((text) => BigInt(`0x${text}`))

/** Further fields are passed on. */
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
  throw errorResponseOf(status, text)
}
