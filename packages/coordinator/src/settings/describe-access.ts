// Describes for people and machines who may use what. It shows that there is a token, but never the token.
import {
  type AclEntry,
  aclFlags,
  describeAdminFlags,
  describeFlags,
  type NamedBucket,
  publicRightsOf,
  reservedUser,
  type ShardAccess,
} from '@backpack/cluster-model'
import { showName } from '@backpack/command-line'

export interface UserDescription {
  readonly user: string
  /** Masked. */
  readonly token: string
  readonly flags: number
  /** The flags in words. */
  readonly may: string
}

/** `acl` if there is a list of users. */
export function accessWord(access: ShardAccess): 'open' | 'acl' | 'closed' {
  return typeof access === 'string' ? access : 'acl'
}

/** Like accessWord(), but for the admin list: without one, the gateway lets nobody administer. */
export function adminWord(access: ShardAccess): 'nobody' | 'acl' | 'closed' {
  const word = accessWord(access)
  return word === 'open' ? 'nobody' : word
}

/** Empty if there is no list. */
export function describeUsers(access: ShardAccess): UserDescription[] {
  return describe(access, describeFlags)
}

/** Like describeUsers(), but for the admin list. */
export function describeAdmins(access: ShardAccess): UserDescription[] {
  return describe(access, describeAdminFlags)
}

/** The users who are keys: all except `*` and the reserved user. */
export function keysOf(access: ShardAccess): AclEntry[] {
  return entriesOf(access).filter(({ user }) => user !== '*' && user !== reservedUser)
}

/** The names of the users who have the flag and need no signature. */
export function unsignedUsersOf(access: ShardAccess, flag: keyof typeof aclFlags): string[] {
  const needed = aclFlags.unsigned | aclFlags[flag]
  return entriesOf(access).flatMap(({ user, flags }) => ((flags & needed) === needed ? user : []))
}

/** The public rights in one word. */
export function exposureOf(bucket: NamedBucket): 'open' | 'public-read' | 'partly-public' | 'private' {
  const rights = publicRightsOf(bucket)
  if (rights.some(({ kind }) => kind === 'write' || kind === 'upload')) return 'open'
  if (rights.some(({ kind, patterns }) => kind === 'read' && patterns.includes('*'))) return 'public-read'
  return rights.length > 0 ? 'partly-public' : 'private'
}

function entriesOf(access: ShardAccess): AclEntry[] {
  return typeof access === 'string' ? [] : [...access.users.values()]
}

function describe(access: ShardAccess, wordsOf: (flags: number) => string): UserDescription[] {
  return entriesOf(access).map(({ user, token, flags }) => ({
    user,
    token: token.toString(),
    flags,
    may: wordsOf(flags),
  }))
}

/** The cells of a table with one row per user: name, rights, masked token. */
export function userRows(
  access: ShardAccess,
  users: readonly UserDescription[],
  words: { readonly open: string },
): string[][] {
  if (access === 'open') return [['-', words.open, '']]
  if (access === 'closed') return [['-', 'nothing: the ACL cannot be parsed', '']]
  return users.map(({ user, may, token }) => [showName(user), may, token])
}
