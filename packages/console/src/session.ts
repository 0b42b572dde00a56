import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Session } from './server/responses.js'

export interface CurrentSession extends Session {
  /** Fetches the buckets and permissions again. Never rejects. */
  readonly refresh: () => Promise<void>
}

export const SessionContext = createContext<CurrentSession | undefined>(undefined)

export function useSession(): CurrentSession {
  return useContext(SessionContext) as CurrentSession
}
