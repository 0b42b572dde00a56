// Checks the headers and parameters of S3 that ask for a protection. To ignore one would leave a client relying on it. Pure.
import { ApiError } from './api-error.js'
import type { RequestHead } from './fast-path.js'
import type { Target } from './target.js'

/** The one account, which owns every bucket and object. */
export const ownerId = 'backpack'
export const encryptionHeader = 'x-amz-server-side-encryption'

const demand =
  /^x-amz-(?:(?:bucket-)?object-lock-|(?:copy-source-)?server-side-encryption|(?:source-)?expected-bucket-owner$|mfa$|object-ownership$)/i
const noDemand = /^(?:off|false|)$/i

/** Throws NotImplemented or AccessDenied, unless every protection that the request asks for is given. */
export function checkProtection(
  { encryptedDisks }: { readonly encryptedDisks: boolean },
  { headers }: Pick<RequestHead, 'headers'>,
  { parameters }: Target,
): void {
  for (const [name, value] of headers) if (demand.test(name)) checkDemand(name, value, encryptedDisks)
  for (const [name, value] of parameters)
    if (demand.test(name)) checkDemand(name.toLowerCase(), value, encryptedDisks)
}

function checkDemand(name: string, value: string, encryptedDisks: boolean): void {
  if (name.endsWith('-owner') && value !== '' && value !== ownerId)
    throw new ApiError(
      'AccessDenied',
      `The owner of every bucket is "${ownerId}": give that in ${name}, or leave it out`,
    )
  const refusal = noDemand.test(value) ? undefined : refusalOf(name, value, encryptedDisks)
  if (refusal !== undefined) throw new ApiError('NotImplemented', refusal, { Header: name })
}

function refusalOf(name: string, value: string, encryptedDisks: boolean): string | undefined {
  if (name.includes('object-lock'))
    return `Backpack has no object lock, so ${name} would protect nothing: leave it out`
  if (name === 'x-amz-mfa')
    return 'Backpack cannot check x-amz-mfa: leave it out, and prevent deletions with `key create --no-delete`'
  if (name === 'x-amz-object-ownership' && value !== 'ObjectWriter' && value !== 'BucketOwnerPreferred')
    return `Backpack cannot turn off the ACL of a bucket: leave out ${name}. Objects have no ACLs by default`
  if (!name.includes('encryption') || (encryptedDisks && name === encryptionHeader && value === 'AES256'))
    return undefined
  const remedy = encryptedDisks
    ? `The disks are encrypted, so you may send ${encryptionHeader}: AES256 instead`
    : 'If the disks are encrypted, the operator can accept AES256 with --encrypted-disks'
  return `Backpack does not encrypt objects and manages no keys: leave out ${name}, and encrypt in the client. ${remedy}`
}
