// Signs a request to a coordinator for a command. This needs no secret from the user, because whoever can read the model has the tokens.
import { reservedUser, type ShardAccess } from '@backpack/cluster-model'
import { signedText, signText } from '@backpack/protocol'

/** Short, because the signed requests are sent at once. */
const validSeconds = 60

/**
 * Returns headers that sign as the reserved user, or else as the first user of the list who has the flag. Empty if there is none. `path` is
 * not encoded.
 */
export function signedFromModel(
  access: ShardAccess,
  flag: number,
  { method, path }: { readonly method: string; readonly path: string },
): Record<string, string> {
  if (typeof access === 'string') return {}
  const able = [...access.users.values()].filter(({ flags }) => (flags & flag) !== 0)
  const found = able.find(({ user }) => user === reservedUser) ?? able[0]
  if (found === undefined) return {}
  const headers = { 'x-ell-expires': String(Math.floor(Date.now() / 1000) + validSeconds) }
  const signature = signText(found.token, signedText({ method, path, headers: Object.entries(headers) }))
  // Headers are sent as Latin-1, so each byte of the UTF-8 text is one character.
  const user = Buffer.from(found.user, 'utf8').toString('latin1')
  return { ...headers, authorization: `Backpack ${user}:${signature}` }
}
