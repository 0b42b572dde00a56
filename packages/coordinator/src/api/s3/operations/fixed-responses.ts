// Bucket and object properties that tools query before they start, and that are the same for all buckets and objects here.
import { may } from '../../auth/bucket-rights.js'
import { noSuchKey } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { allowedBucket, bucketOf, type Call } from '../call.js'
import { element, fields, xmlResponse } from '../xml.js'

/** Nothing records who uploaded an object. */
export const ownerFields = fields({ ID: 'backpack', DisplayName: 'backpack' })
export const owner = element('Owner', ownerFields)

export function headBucket(): ApiResponse {
  return { status: 200, headers: { 'x-amz-bucket-region': 'us-east-1' } }
}

/** Empty means us-east-1. */
export function getBucketLocation(): ApiResponse {
  return xmlResponse('LocationConstraint')
}

/** Empty means that it was never switched on. */
export function getBucketVersioning(): ApiResponse {
  return xmlResponse('VersioningConfiguration')
}

/** GetBucketAcl and GetObjectAcl. Libraries learn from it whether an object is public. */
export async function getAcl(call: Call): Promise<ApiResponse> {
  const { key } = call.target
  if (key !== '' && (await bucketOf(call).head(key)) === undefined) throw noSuchKey(key)
  const isPublic = may(allowedBucket(call).access, undefined, key === '' ? 'list' : 'read')
  const everybody = fields({ URI: 'http://acs.amazonaws.com/groups/global/AllUsers' })
  const grants = [
    grant('CanonicalUser', ownerFields, 'FULL_CONTROL'),
    isPublic ? grant('Group', everybody, 'READ') : '',
  ]
  return xmlResponse('AccessControlPolicy', owner, element('AccessControlList', ...grants))
}

function grant(type: string, grantee: string, permission: string): string {
  const attributes = `xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="${type}"`
  return element('Grant', `<Grantee ${attributes}>${grantee}</Grantee>`, fields({ Permission: permission }))
}
