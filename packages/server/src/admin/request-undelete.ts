// Requests that a coordinator undelete a photo, or list the versions that could be undeleted.
import { parseJson } from '@backpack/system'
import { aclFlags, type ShardAccess } from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import { codeOf, pathOfName, versionPattern } from '@backpack/protocol'
import { drain, readDeferredJson, SentBody, StoreRequests } from '@backpack/store-client'
import { parseBucketAddress } from '@backpack/coordinator/core'
import * as z from 'zod'
import { signedFromModel } from './sign-from-model.js'

const connectMs = 2_000
/** A coordinator sends data every second while it works. */
const silenceMsMax = 10_000

export const trashAdvice =
  'The command `trash list BUCKET[/PREFIX]` shows what can be restored, and `rewind` restores a whole folder.'

const versionSchema = z.string().regex(versionPattern)

/** Further fields are passed on. */
export const listedSchema = z.looseObject({
  versions: z.array(
    z.looseObject({
      version: versionSchema,
      sizeBytes: z.number(),
      modifiedAtMs: z.number(),
      replacedAtMs: z.number().optional(),
      deleted: z.boolean(),
      nodes: z.array(z.string()),
    }),
  ),
  away: z.array(z.string()),
})

export const undeletedSchema = z.looseObject({
  shard: z.string(),
  version: versionSchema,
  sizeBytes: z.number(),
  isPublic: z.boolean().optional(),
  nodes: z.array(z.string()),
})

export type ListedPhoto = z.output<typeof listedSchema>
export type UndeletedPhoto = z.output<typeof undeletedSchema>

export interface UndeleteRequest {
  /** `<shard>:<name>` or `<bucket>/<name>`. */
  readonly photo: string
  readonly access: ShardAccess
  /** Coordinators, without a path. The request goes to the first that responds. */
  readonly urls: readonly string[]
  readonly signal: AbortSignal
}

/** Throws CliError if no coordinator can be reached, or if it refuses. */
export function listVersions(undelete: UndeleteRequest): Promise<ListedPhoto> {
  return send(listedSchema, 'GET', undelete)
}

/** Like listVersions(). */
export function undeletePhoto(
  undelete: UndeleteRequest,
  version: string | undefined,
): Promise<UndeletedPhoto> {
  return send(undeletedSchema, 'POST', undelete, JSON.stringify({ version }))
}

async function send<Schema extends z.ZodType>(
  schema: Schema,
  method: 'GET' | 'POST',
  { photo, access, urls, signal }: UndeleteRequest,
  body?: string,
): Promise<z.output<Schema>> {
  const address = `-/undelete/${photo}`
  const signed = signedFromModel(access, aclFlags.write, { method, path: `/${address}` })
  // requestJson() does not fit here. It would turn the name `a/../b` into `b`, and its timeout is for the whole request, whereas the
  // search for an old version may take minutes as long as the coordinator keeps sending data.
  const requests = new StoreRequests({ connectionsPerNodeMax: 1, connectMs, silenceMsMax })
  try {
    const url = await firstReachable(requests, urls, signal)
    const response = await requests.request(
      { id: 'coordinator', url },
      { method, path: pathOfName(address), signal, ...withBody(signed, body) },
    )
    const { status, text } = await readDeferredJson(response)
    if (status !== 200) throw refused(url, photo, { status, text })
    return schema.parse(JSON.parse(text))
  } finally {
    await requests.close()
  }
}

/** Only this one gets the undelete request. A second request could restore what was there before. */
async function firstReachable(
  requests: StoreRequests,
  urls: readonly string[],
  signal: AbortSignal,
): Promise<string> {
  for (const url of urls) {
    try {
      const request = { method: 'GET', path: '/-/live', headers: {}, signal } as const
      await drain(await requests.request({ id: 'coordinator', url }, request))
      return url
    } catch (error) {
      if (codeOf(error) !== 'NODE_AWAY') throw error
    }
  }
  throw new CliError(`No coordinator responds at ${urls.join(', ')}.`, {
    advice:
      'Check that it is running. With separate daemons, you can name another one: backpack-cluster undelete --coordinator http://host:port',
  })
}

function withBody(headers: Readonly<Record<string, string>>, text: string | undefined) {
  if (text === undefined) return { headers }
  const body = Buffer.from(text)
  const about = { 'Content-Length': String(body.length), 'Content-Type': 'application/json' }
  return { headers: { ...headers, ...about }, body: new SentBody(body, body.length) }
}

const errorResponseSchema = z.object({ error: z.string(), code: z.string() })

function refused(url: string, photo: string, { status, text }: { status: number; text: string }): CliError {
  const { error, code } = errorResponseSchema.safeParse(parseJson(text)).data ?? {
    error: `HTTP ${status}`,
    code: '',
  }
  if (code === 'VERSION_GONE')
    return new CliError(`${error} (${code})`, { advice: parseBucketAddress(photo) && trashAdvice })
  return new CliError(`The server at ${url} rejected the request: ${error}${code === '' ? '' : ` (${code})`}`)
}
