// The buckets that a key can see, their sizes, and changes of their settings.
import {
  type BucketSettings,
  describePublicBucket,
  type EditOptions,
  type EditReport,
  growBucket,
  type NamedBucket,
  publicRightsOf,
  setBucketSettings,
} from '@backpack/cluster-model'
import { parseArguments, sizeArgument } from '@backpack/command-line'
import type { BucketView, Report, Session, Usage } from '@backpack/console'
import * as z from 'zod'
import { exposureOf } from '../settings/describe-access.js'
import { acceptSchema, acceptSettings } from '../settings/accepted-images.js'
import { corsSchema, corsSettings } from '../settings/cors-origins.js'
import { creatorOf, isAdmin, isProtected, may } from '../api/auth/bucket-rights.js'
import { hasKeys } from '../api/auth/setup-code.js'
import { ApiError } from '../api/common/api-error.js'
import { isMoving } from '../core/index.js'
import {
  allowedBucket,
  type ConsoleCall,
  isVerifiedAdmin,
  maySeeHealth,
  refusalOf,
  requireOwner,
} from './call.js'
import { confirmed } from './confirmed.js'
import { isStranger } from './history.js'
import { chooseGrants, chooseObjectAcls, chooseVariants } from './public-access.js'
import { maySeeTraffic } from './traffic.js'

export async function describeSession(call: ConsoleCall): Promise<Session> {
  const snapshot = call.core.snapshot()
  const mayCreateBuckets = creatorOf(snapshot, call.signature) !== undefined
  const buckets = visibleBuckets(call).map((bucket) => viewOf(call, bucket, mayCreateBuckets))
  return {
    host: call.request.headers.get('host') ?? '',
    isProtected: isProtected(snapshot),
    hasKeys: hasKeys(snapshot),
    mayCreateBuckets,
    mayManageKeys: !hasKeys(snapshot) || isVerifiedAdmin(call),
    maySeeHealth: maySeeHealth(call),
    maySeeTraffic: maySeeTraffic(call),
    imageWidths: buckets.length === 0 ? undefined : (await call.images()).widths,
    marks: buckets.length === 0 ? [] : call.core.served.marks,
    buckets,
  }
}

export async function describeUsage(call: ConsoleCall): Promise<Usage[]> {
  const buckets = visibleBuckets(call)
  // A stranger must not make the server count.
  const counts = buckets.length === 0 ? undefined : await call.core.usage()
  const usages: Usage[] = []
  for (const { name } of buckets) {
    // A bucket that has just been removed, or that this version cannot serve, must not hide the others.
    const estimate = await call.core
      .bucket(name)
      .size()
      .catch(() => undefined)
    const usage = counts?.get(name)
    if ((usage ?? estimate) !== undefined) usages.push({ bucket: name, ...usage, estimate })
  }
  return usages
}

/** The buckets of ListBuckets. */
function visibleBuckets(call: ConsoleCall): NamedBucket[] {
  const snapshot = call.core.snapshot()
  const seesAll = isAdmin(snapshot, call.signature)
  return [...snapshot.buckets.values()]
    .filter(
      (bucket) =>
        (seesAll || may(bucket.access, call.signature, 'list')) && refusalOf(call, bucket) === undefined,
    )
    .sort((one, other) => (one.name < other.name ? -1 : 1))
}

/** Avoids checkRight(), which may read every access list. */
function viewOf(call: ConsoleCall, bucket: NamedBucket, mayCreateBuckets: boolean): BucketView {
  const snapshot = call.core.snapshot()
  const { name, access, publicVariants, acceptedImages, cors, etags = 'opaque' } = bucket
  const used = bucket.shards.map(({ id }) => id)
  const unused = [...snapshot.shards.keys()].filter((id) => !used.includes(id))
  const mayWrite = may(access, call.signature, 'write')
  const rights = publicRightsOf(bucket)
  return {
    name,
    exposure: exposureOf(bucket),
    isOpen: access === 'open',
    isMoving: isMoving(bucket),
    mayList: may(access, call.signature, 'list'),
    mayWrite,
    maySearch: !isStranger(call, access),
    mayManage: mayCreateBuckets && (mayWrite || isAdmin(snapshot, call.signature)),
    hasObjectAcls: bucket.objectAcls !== undefined,
    keepsPublic: bucket.keptPublic !== undefined,
    publicText: describePublicBucket(name, rights),
    publicObjects: rights.find(({ kind }) => kind === 'read' || kind === 'write')?.patterns ?? [],
    publicVariants,
    acceptedImages,
    quotaBytes: bucket.quotaBytes,
    requiredMark: bucket.requiredMark,
    origins: [...new Set(cors.flatMap((rule) => rule.origins))],
    etags,
    shards: maySeeHealth(call) ? { used, unused } : undefined,
  }
}

/** The parameter `name` is that of the `bucket` command that makes the same change. */
export async function changeSetting(call: ConsoleCall): Promise<Report> {
  const { core, body } = call
  const bucket = allowedBucket(call, 'manage')
  const { name } = bucket
  const setting = call.query.get('name')
  const save = (edit: (options: EditOptions) => Promise<EditReport>) =>
    confirmed(call, edit, { change: 'bucket setting changed', bucket: name, setting })
  const set = (settings: Partial<BucketSettings>) =>
    save((options) => setBucketSettings(core.tree, { name, settings, leavesReserve: true }, options))
  // S3 can change only these two.
  if (setting !== 'allow' && setting !== 'cors') requireOwner(call)
  switch (setting) {
    case 'allow':
      return chooseGrants(call, bucket)
    case 'variants':
      return chooseVariants(call, bucket)
    case 'object-acls':
      return chooseObjectAcls(call, bucket)
    case 'accept': {
      const args = parseArguments(acceptSchema.strict(), body)
      if (!args.anything && args.types.length === 0)
        throw new ApiError('InvalidArgument', 'types: select at least one')
      return set(acceptSettings(args))
    }
    case 'quota': {
      const size = sizeArgument.refine((bytes) => bytes > 0, 'must be more than 0').optional()
      return set({ quotaBytes: parseArguments(z.strictObject({ size }), body).size })
    }
    case 'cors':
      return set(corsSettings(parseArguments(corsSchema.strict(), body)))
    case 'etags': {
      const { form } = parseArguments(z.strictObject({ form: z.enum(['md5', 'opaque']) }), body)
      return set({ etags: form === 'md5' ? form : undefined })
    }
    case 'grow': {
      const { shards } = parseArguments(
        z.strictObject({ shards: z.array(z.string()).min(1, 'select at least one') }),
        body,
      )
      return save((options) => growBucket(core.tree, { name, shardIds: shards }, options))
    }
    default:
      throw new ApiError('InvalidArgument', 'There is no such setting')
  }
}
