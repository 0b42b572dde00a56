// Properties that tools query before they start, and that are the same for all buckets here.
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { ownerId } from '../../common/protection.js'
import { element, fields, xmlResponse } from '../xml.js'

/** Nothing records who uploaded an object. */
export const ownerFields = fields({ ID: ownerId, DisplayName: ownerId })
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

export function getPublicAccessBlock(): never {
  throw new ApiError('NoSuchPublicAccessBlockConfiguration', 'The bucket has no block of public access')
}

/** At Amazon, a new bucket has a block, so scripts remove it before they set a public policy. */
export function deletePublicAccessBlock(): ApiResponse {
  return { status: 204, headers: {} }
}
