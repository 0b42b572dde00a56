// Reads the ACL of a request as one of the canned ACLs, whether it is named, or spelled out in grant headers or a document. Pure.
import { type AnonymousAccess, grantsNothing, type PublicGrants } from '@backpack/cluster-model'
import { childrenOf, type XmlElement } from '@backpack/protocol'
import { ApiError } from '../../common/api-error.js'
import type { RequestHeaders } from '../../common/messages.js'
import { ownerId } from '../../common/protection.js'
import { malformedXml, textOf } from '../xml.js'

export type CannedAcl = 'private' | 'public-read' | 'public-read-write'

interface Grant {
  /** `id=…`, `uri=…` or `emailaddress=…` */
  readonly grantee: string
  readonly permission: string
}

export const allUsers = 'http://acs.amazonaws.com/groups/global/AllUsers'

const cannedAcls: ReadonlyMap<string, CannedAcl> = new Map([
  ['private', 'private'],
  ['public-read', 'public-read'],
  ['public-read-write', 'public-read-write'],
  // Buckets and objects have the same owner.
  ['bucket-owner-read', 'private'],
  ['bucket-owner-full-control', 'private'],
])
const otherCannedAcls = ['authenticated-read', 'aws-exec-read', 'log-delivery-write']
const permissions = ['READ', 'WRITE', 'READ_ACP', 'WRITE_ACP', 'FULL_CONTROL']
const grantHeaders = permissions.map((permission) => ({
  permission,
  header: `x-amz-grant-${permission.toLowerCase().replace('_', '-')}`,
}))

/** Undefined if the request has no ACL. Throws InvalidArgument, InvalidRequest, MalformedXML and NotImplemented. */
export function cannedAclOf(headers: RequestHeaders, document?: XmlElement): CannedAcl | undefined {
  const name = headers.get('x-amz-acl') || undefined
  const granted = grantHeaders.flatMap((each) => grantsOfHeader(headers, each))
  if ([name, granted[0], document].filter((form) => form !== undefined).length > 1)
    throw new ApiError('InvalidRequest', 'Specify only one of x-amz-acl, grant headers and a document')
  if (document !== undefined) return aclOfGrants(grantsOfDocument(document))
  if (name === undefined) return granted.length === 0 ? undefined : aclOfGrants(granted)
  const canned = cannedAcls.get(name)
  if (canned !== undefined) return canned
  if (otherCannedAcls.includes(name)) throw unsupported(`the ACL ${name}`)
  throw new ApiError('InvalidArgument', 'x-amz-acl must be private, public-read or public-read-write', {
    ArgumentName: 'x-amz-acl',
  })
}

/** Whether the headers ask that strangers can read. Undefined if they have no ACL. Unlike cannedAclOf(), it accepts any ACL. */
export function roughAclOf(headers: RequestHeaders): 'public' | 'private' | undefined {
  const name = headers.get('x-amz-acl')
  if (name) return name.startsWith('public-read') ? 'public' : 'private'
  const readers = (headers.get('x-amz-grant-read') ?? '') + (headers.get('x-amz-grant-full-control') ?? '')
  if (readers === '') return undefined
  return readers.includes(allUsers) ? 'public' : 'private'
}

/** The ACL that a client has set. */
export function aclOf({ acl, policy }: PublicGrants): CannedAcl {
  if (acl === 'list') return 'public-read'
  return acl === 'list-write' ? 'public-read-write' : (acl ?? impliedAcl(policy))
}

/** A new ACL of a bucket, as it is stored. */
export function storedAclOf(acl: CannedAcl | undefined): PublicGrants['acl'] {
  if (acl === 'public-read') return 'list'
  return acl === 'public-read-write' ? 'list-write' : undefined
}

/**
 * Leaves the other grants as they are, unless they may be those of an ACL that version 1.2.0 has set. Repeating the present ACL changes
 * nothing: a stored one may publish the objects of a live site, whose application sets it at each start.
 */
export function withAcl(present: PublicGrants, acl: CannedAcl): PublicGrants {
  if (aclOf(present) === acl) return present
  const { policy } = present
  const changed = { ...present, acl: storedAclOf(acl) }
  if (policy === undefined || impliedAcl(policy) === 'private') return changed
  const access = prefixesOf(policy.access)
  return { ...changed, policy: grantsNothing(access) ? undefined : { access } }
}

/** Version 1.2.0 stored an ACL exactly like a policy that allows reading and listing everything. */
function impliedAcl(policy: PublicGrants['policy']): CannedAcl {
  if (policy === undefined || policy.text !== undefined) return 'private'
  const { objects, listings, writes } = policy.access
  if (writes) return 'public-read-write'
  return objects.includes('*') && listings.includes('*') ? 'public-read' : 'private'
}

function prefixesOf(access: AnonymousAccess): AnonymousAccess {
  const objects = access.objects.filter((pattern) => pattern !== '*')
  const listings = access.listings.filter((pattern) => pattern !== '*')
  return {
    objects,
    listings,
    location: access.location && objects.length + listings.length > 0,
    writes: false,
  }
}

function grantsOfHeader(
  headers: RequestHeaders,
  { header, permission }: (typeof grantHeaders)[number],
): Grant[] {
  return ((headers.get(header) || undefined)?.split(',') ?? []).map((text) => {
    const [, type, value] = /^(id|uri|emailaddress)="?([^"]+)"?$/i.exec(text.trim()) ?? []
    if (type === undefined)
      throw new ApiError('InvalidArgument', `${header} must list grantees as id="…" or uri="…"`)
    return { grantee: `${type.toLowerCase()}=${value}`, permission }
  })
}

function grantsOfDocument(document: XmlElement): Grant[] {
  for (const owner of childrenOf(document, 'Owner')) {
    if ((textOf(owner, 'ID')?.trim() || ownerId) !== ownerId)
      throw unsupported(`an owner other than ${ownerId}`)
  }
  const [list, second] = childrenOf(document, 'AccessControlList')
  if (list === undefined || second !== undefined) throw malformedXml('it needs one AccessControlList')
  return list.children.map((grant) => {
    const permission = textOf(grant, 'Permission')?.trim() ?? ''
    const names = childrenOf(grant, 'Grantee')
      .flatMap(({ children }) => children)
      .filter(({ name, text }) => name !== 'DisplayName' && name !== 'Type' && text.trim() !== '')
      .map(({ name, text }) => `${name.toLowerCase()}=${text.trim()}`)
    const [grantee] = names
    const isWhole = grant.name === 'Grant' && grant.children.length === 2 && names.length === 1
    if (grantee === undefined || !isWhole || !permissions.includes(permission))
      throw malformedXml('each Grant needs one Grantee and one Permission')
    return { grantee, permission }
  })
}

/** The owner always has full control, so grants to the owner say nothing new. */
function aclOfGrants(grants: readonly Grant[]): CannedAcl {
  const granted = new Set<string>()
  for (const { grantee, permission } of grants) {
    if (grantee === `id=${ownerId}`) continue
    if (grantee !== `uri=${allUsers}` || (permission !== 'READ' && permission !== 'WRITE'))
      throw unsupported(`a grant of ${permission} to ${JSON.stringify(grantee.slice(0, 100))}`)
    granted.add(permission)
  }
  if (granted.size === 0) return 'private'
  if (!granted.has('READ')) throw unsupported('a grant of WRITE without READ')
  return granted.has('WRITE') ? 'public-read-write' : 'public-read'
}

function unsupported(what: string): ApiError {
  return new ApiError(
    'NotImplemented',
    `Backpack does not implement ${what}. An ACL can be private or public-read, and that of a bucket also public-read-write. ` +
      'To give one user access, use the command `key create`',
  )
}
