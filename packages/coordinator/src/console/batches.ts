// Deletes, moves, publishes and withdraws a few objects at a time. The page lists what is selected and sends one batch after the other,
// so a folder can have any size, and the access is checked again for each batch.
import { parseArguments } from '@backpack/command-line'
import type { AclBatch, DeletedBatch, MovedBatch, Problem } from '@backpack/console'
import { codeOf, meaningOf } from '@backpack/protocol'
import { logFailure } from '@backpack/system'
import pMap from 'p-map'
import * as z from 'zod'
import { isReadableByAnybody } from '../api/auth/public-reading.js'
import { ApiError, apiStatuses, asApiError } from '../api/common/api-error.js'
import {
  attributesOfCopy,
  type CoreBucket,
  isPublicObject,
  publicAcl,
  recordMove,
  s3EtagOf,
  setObjectAcl,
} from '../core/index.js'
import { allowedBucket, type ConsoleCall, logObject } from './call.js'
import { nameSchema } from './selection.js'

const objectsMax = 1_000
const objectsAtOnce = 16

const deleteSchema = z.strictObject({ keys: z.array(nameSchema).max(objectsMax) })
const moveSchema = z.strictObject({
  moves: z
    .array(
      z.strictObject({
        key: nameSchema,
        to: z.string(),
        etag: z.string().optional(),
        ifMovedEtag: z.string().optional(),
      }),
    )
    .max(objectsMax),
})
const aclSchema = z.strictObject({
  objects: z.array(z.strictObject({ key: nameSchema, checksum: z.string().optional() })).max(objectsMax),
  isPublic: z.boolean(),
})

type Move = z.output<typeof moveSchema>['moves'][number]

export async function deleteBatch(call: ConsoleCall): Promise<DeletedBatch> {
  const bucket = writableBucket(call)
  const { keys } = parseArguments(deleteSchema, call.body)
  const fromMs = await bucket.versionTimeMs()
  const { done, problems } = await forEach(
    call,
    keys.map((key) => ({ key })),
    async ({ key }) => {
      const existed = await bucket.delete(key)
      logObject(call, { operation: 'DeleteObject', name: key, status: 204 })
      return existed
    },
  )
  return { ...countsOf(done), problems, fromMs, untilMs: await bucket.versionTimeMs() }
}

export async function setAcls(call: ConsoleCall): Promise<AclBatch> {
  const bucket = writableBucket(call)
  const { objects, isPublic } = parseArguments(aclSchema, call.body)
  const options = { isPublic, client: call.request.client }
  const { done, problems } = await forEach(call, objects, async ({ key, checksum }) => {
    const result = await setObjectAcl(bucket, { name: key, checksum }, options)
    if (result === undefined) throw new ApiError('NoSuchKey', 'It no longer exists')
    logObject(call, { operation: 'PutObjectAcl', name: key, status: 200 })
    return result.isChanged
  })
  return { ...countsOf(done), problems }
}

function countsOf(areChanged: readonly boolean[]): { count: number; unchanged: number } {
  const count = areChanged.filter(Boolean).length
  return { count, unchanged: areChanged.length - count }
}

export async function moveBatch(call: ConsoleCall): Promise<MovedBatch> {
  const bucket = writableBucket(call)
  allowedBucket(call, 'list')
  const { moves } = parseArguments(moveSchema, call.body)
  // Without the record, the move can only raise a false alarm.
  if (moves[0] !== undefined)
    await recordMove(call.core.tree, bucket.model(), {
      ...moves[0],
      atMs: await bucket.versionTimeMs(),
    }).catch(() => undefined)
  const { done, problems } = await forEach(call, moves, (move) => moveObject(call, bucket, move))
  return { reversals: done.filter((move) => move !== undefined), problems }
}

/**
 * Copies the object to a free name, and then deletes the version that it has copied. A failure at any point leaves the object under at
 * least one name. Returns the move that reverses it.
 */
async function moveObject(call: ConsoleCall, bucket: CoreBucket, move: Move): Promise<Move | undefined> {
  const { key, to, etag, ifMovedEtag } = move
  const open = await bucket.open(key)
  if (open === undefined && ifMovedEtag !== undefined) return undefined
  if (open === undefined) throw new ApiError('NoSuchKey', 'It no longer exists')
  const { photo, body } = open
  const { sizeBytes, contentType, headers, expiresAtMs, attributes } = photo
  // The body can fail before the upload reads it. The upload still learns of that.
  body.on('error', () => undefined)
  try {
    // Unlike the ETag of S3, this one contains the version, so it also changes with the metadata and the tags.
    if (etag !== undefined && etag !== photo.etag) throw conflict('It was changed after the move')
    if (ifMovedEtag !== undefined && ifMovedEtag !== s3EtagOf(photo))
      throw conflict('It is not the object that was to be moved')
    // The copy has other parts, or none.
    const checksum = attributes?.checksum?.type === 'FULL_OBJECT' ? attributes.checksum : undefined
    // The bucket may get ACLs during the copy.
    const isPublic = isPublicObject(bucket.model(), photo) || isReadableByAnybody(bucket.model(), key)
    const kept = attributesOfCopy(photo, { checksum, acl: isPublic ? publicAcl : undefined })
    const metadata = { sizeBytes, contentType, headers, expiresAtMs, attributes: kept }
    const copy = await bucket
      .put(to, body, { ...metadata, client: call.request.client, ifNoneMatch: '*', operation: 'Copy' })
      .catch(explain(`${to} exists already`))
    logObject(call, { operation: 'CopyObject', name: to, source: `${bucket.name}/${key}`, status: 200 })
    await bucket
      .delete(key, { ifMatch: photo.etag })
      .catch(async (error: unknown) => {
        // The change may have made the object private.
        if (isPublicObject(bucket.model(), copy) && codeOf(error) === 'PRECONDITION_FAILED')
          await bucket.retag(to, { acl: undefined })
        throw error
      })
      .catch(explain(`It was changed during the move. Its earlier version was copied to ${to}`))
      .catch((error: unknown) => {
        if (error instanceof ApiError) throw error
        const { apiCode, message } = asApiError(error)
        throw new ApiError(apiCode, `It was copied to ${to}, but may still be here too. ${message}`)
      })
    logObject(call, { operation: 'DeleteObject', name: key, status: 204 })
    return { key: to, to: key, etag: copy.etag }
  } finally {
    body.destroy()
  }
}

function explain(failedCondition: string): (error: unknown) => never {
  return (error) => {
    throw codeOf(error) === 'PRECONDITION_FAILED' ? conflict(failedCondition) : error
  }
}

function conflict(message: string): ApiError {
  return new ApiError('PreconditionFailed', message)
}

function writableBucket(call: ConsoleCall): CoreBucket {
  return call.core.bucket(allowedBucket(call, 'write').name, call.request.requester)
}

/** An object that fails does not stop the others. */
async function forEach<Item extends { readonly key: string }, Result>(
  call: ConsoleCall,
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<{ done: Result[]; problems: Problem[] }> {
  const done: Result[] = []
  const problems: Problem[] = []
  let failure: unknown
  const attempt = async (item: Item) => {
    try {
      done.push(await work(item))
    } catch (thrown) {
      const { apiCode, message } = asApiError(thrown)
      if (!(thrown instanceof ApiError) && meaningOf(thrown).status >= 500) failure ??= thrown
      logObject(call, { name: item.key, status: apiStatuses[apiCode] })
      problems.push({ key: item.key, message })
    }
  }
  await pMap(items, attempt, { concurrency: objectsAtOnce })
  if (failure !== undefined)
    logFailure(call.core.log, failure, { bucket: call.query.get('bucket') }, 'request failed')
  return { done, problems }
}
