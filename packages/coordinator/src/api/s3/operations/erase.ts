// `POST /bucket/key?erase`, for one object or a folder. Only a key that was created for it may erase.
import { massDeletionCodec, readNode, treePaths } from '@backpack/cluster-model'
import { clientActor } from '../../auth/client-actor.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { bucketOf, type Call, limitsOf } from '../call.js'

/** So that the response comes before a client or a proxy gives up. */
const namesMax = 20_000

export async function erase(call: Call): Promise<ApiResponse> {
  const { core, target } = call
  const key = limitsOf(call)
  if (key?.mayErase !== true)
    throw new ApiError(
      'AccessDenied',
      'Erasing needs a key from `backpack key create --prefix FOLDER --erase`',
    )
  // An application with an empty user id must not erase everybody.
  if (!target.key.startsWith(key.prefix) || /^\/*$/.test(target.key.slice(key.prefix.length)))
    throw new ApiError(
      'AccessDenied',
      `The key ${key.user} may erase only below ${JSON.stringify(key.prefix)}`,
    )
  const bucket = bucketOf(call)
  const path = `${treePaths.massDeletions}/${bucket.model().namespace}`
  if ((await readNode(core.tree, path, massDeletionCodec))?.found !== undefined)
    throw new ApiError(
      'AccessDenied',
      'The alarm MASS_DELETION is raised for this bucket, so no key may erase until the owner has ended it',
    )
  const onWarning = (warning: string) => core.log.warn({ bucket: bucket.name }, warning)
  const receipt = await bucket.erase({
    target: target.key,
    namesMax,
    actor: clientActor('s3', call),
    onWarning,
  })
  return {
    status: 200,
    headers: { 'Content-Type': 'application/json' },
    body: Buffer.from(JSON.stringify(receipt)),
  }
}
