// Human-readable descriptions of an ACL's flags.
import { aclFlags } from './cluster-snapshot.js'

/** The flags in a bucket's list: `read`, `read, write` or `read, write, unsigned`. Every listed user may read. */
export function describeFlags(flags: number): string {
  const words = ['read']
  if ((flags & aclFlags.write) !== 0) words.push('write')
  if ((flags & aclFlags.unsigned) !== 0) words.push('unsigned')
  return words.join(', ')
}

/** The flags in the admin list: `admin`, `admin, unsigned` or `nothing`. Only the admin flag gives access. */
export function describeAdminFlags(flags: number): string {
  if ((flags & aclFlags.admin) === 0) return 'nothing'
  return (flags & aclFlags.unsigned) === 0 ? 'admin' : 'admin, unsigned'
}
