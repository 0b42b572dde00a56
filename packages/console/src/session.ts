// Who is signed in, and what the server lets them see and do.
import { notify } from './components/notices.js'
import { messageOf } from './format.js'
import { Shared } from './hooks.js'
import { getJson, RequestError, setCredentials, signedInKey } from './server/requests.js'
import type { Session } from './server/responses.js'
import type { Credentials } from './server/signing.js'

const reasonStorageKey = 'backpack-sign-out-reason'
let lastSent = 0
let lastApplied = 0

export const sessionState = new Shared<{ session?: Session; error?: string }>({})

/** For the views, which are shown only once there is one. */
export function currentSession(): Session {
  return sessionState.value.session as Session
}

/** Fetches the buckets and permissions again, and forgets a key that the server refuses. Never rejects. */
export async function refreshSession(): Promise<void> {
  const key = signedInKey()
  const number = ++lastSent
  const [result] = await Promise.allSettled([getJson<Session>('session')])
  if (key !== signedInKey() || number < lastApplied) return
  lastApplied = number
  if (result.status === 'fulfilled') sessionState.set({ session: result.value })
  else if (key !== undefined && isWrongKey(result.reason)) signOut(`The server no longer accepts key ${key}.`)
  else sessionState.set({ ...sessionState.value, error: messageOf(result.reason) })
}

export async function signIn(credentials: Credentials): Promise<void> {
  requireUnchangedHost()
  const session = await getJson<Session>('session', { credentials }).catch((error: unknown) => {
    throw isWrongKey(error) ? new Error('The access key or the secret key is wrong') : error
  })
  setCredentials(credentials)
  sessionState.set({ session })
}

/** Throws if no signature of this page could be valid. */
export function requireUnchangedHost(): void {
  const { host } = currentSession()
  if (host !== location.host)
    throw new Error(
      `A proxy changes the Host header from ${location.host} to ${host}, which invalidates every signature. Configure it to preserve Host, with the port`,
    )
  if (!location.pathname.startsWith('/-/'))
    throw new Error(
      'A proxy changes the path, which invalidates every signature. Give the server a host name of its own',
    )
}

/** Loading the page again drops all that the key has seen. */
export function signOut(reason = ''): void {
  // Uploads would ask whether to stay, but cannot continue without the key.
  onbeforeunload = null
  setCredentials(null)
  sessionStorage.setItem(reasonStorageKey, reason)
  location.reload()
}

export function explainSignOut(): void {
  const reason = sessionStorage.getItem(reasonStorageKey)
  sessionStorage.removeItem(reasonStorageKey)
  if (reason) notify(reason, { isError: true })
}

function isWrongKey(error: unknown): boolean {
  return error instanceof RequestError && ['InvalidAccessKeyId', 'SignatureDoesNotMatch'].includes(error.code)
}
