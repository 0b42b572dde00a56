// Says what to do when a command cannot use the store at a URL.
import { CliError } from '@backpack/command-line'
import { StoreError } from '../errors.js'
import { connectionErrors, errorResponseCode, errorResponseText } from '@backpack/transfer'

const secretAdvice =
  "Give the store's cluster secret with --cluster-secret-file or in BACKPACK_CLUSTER_SECRET, and check that the clocks agree."

/** Returns an error unchanged if it is about neither a signature nor the connection. */
export function explainUrl(error: unknown, url: URL): unknown {
  const { code = '', message } = error as NodeJS.ErrnoException
  if (code === 'SIGNATURE_REQUIRED' || code === 'SIGNATURE_INVALID') {
    return new CliError(message, { advice: secretAdvice, cause: error })
  }
  if (!connectionErrors.has(code)) return error
  return new CliError(`${url.origin} cannot be reached: ${message}`, {
    advice: `Start a store with \`backpack serve <directory>\`, or give the address of a running one with --url.`,
    cause: error,
  })
}

/** What a coordinator responds to the requests for a store. */
const unknownCodes: ReadonlySet<string | undefined> = new Set(['NAME_RESERVED', 'NOT_FOUND'])

/** For the body of an error response. */
export function errorResponseOf(status: number, text: string): Error {
  const code = errorResponseCode(text)
  const message = errorResponseText(status, text)
  if (code === 'SIGNATURE_REQUIRED' || code === 'SIGNATURE_INVALID') return new StoreError(code, message)
  return new CliError(message, {
    advice: unknownCodes.has(code) ? 'Check that --url is the address of a store.' : undefined,
  })
}
