// Finds out who sent a request, from its Authorization header or from the parameters of a signed link.
import type { IncomingMessage } from 'node:http'
import { noteVerdict } from '../../core/index.js'
import { anybody, type Credentials, isTargetSigned } from './check-access.js'
import { isForeignAuthorization } from './signature.js'

const beyondAscii = /[^\0-\x7f]/
const hexPattern = /^[0-9a-fA-F]+$/
const controlCharacter = /[\u0000-\u001f\u007f]/
const secondsPattern = /^\d{1,12}$/
export const expiresHeader = 'x-ell-expires'

export interface RequestTarget {
  /** Percent-decoded once, with its leading slash. */
  readonly path: string
  /** Undefined if there is no `?`. If a name is repeated, its first value counts. */
  readonly query: readonly (readonly [string, string])[] | undefined
  /** True for the API of 2013, where a query is part of the name, and a `?` an ordinary character. */
  readonly opaque?: boolean
}

export function readCredentials(
  { method = '', headers, rawHeaders }: Pick<IncomingMessage, 'method' | 'headers' | 'rawHeaders'>,
  target: RequestTarget,
): Credentials {
  const { path, query } = target
  // The signature of the plain API may have any scheme, but always has a colon.
  const isForeign =
    isForeignAuthorization(headers.authorization) &&
    parseAuthorization(headers.authorization ?? '') === undefined
  const authorization = isForeign ? undefined : headers.authorization
  const { user, signature } = claimedIdentity(authorization, query)
  const expiry = headers[expiresHeader]
  const covered = { method, path, query, headers: signedHeaders(rawHeaders) }
  const unambiguous = isUnambiguous(target, expiry !== undefined)
  // An upload checks the signature for every shard, mostly with the same token.
  const verified = new Map<string, boolean>()
  return {
    user,
    signature,
    isLink: signature !== undefined && authorization === undefined,
    expiresAtSeconds: earliest(firstOf(query, 'expires'), expiry),
    isSignedWith: (token) => {
      const isSigned =
        verified.get(token.reveal()) ?? (unambiguous && isTargetSigned(covered, signature, token))
      verified.set(token.reveal(), isSigned)
      // Commands borrow a key to sign their requests to these routes.
      return covered.path.startsWith('/-/') ? isSigned : noteVerdict(token, isSigned)
    },
  }
}

/**
 * Whether no other request can have the same signed text. A line break in the path could pass for a signed header, and a
 * `?` for the start of a query. The `?` is harmless if a query follows, because that has every `?` escaped. An opaque path
 * with a `?` needs a signed expiry header, which the links of a gateway do not have.
 */
function isUnambiguous({ path, query, opaque = false }: RequestTarget, hasExpiry: boolean): boolean {
  if (controlCharacter.test(path)) return false
  return !path.includes('?') || (opaque ? hasExpiry : query !== undefined)
}

/** If there is an Authorization header, only that counts. If it is malformed, the user is `*`. */
function claimedIdentity(
  authorization: string | undefined,
  query: RequestTarget['query'],
): { user: string; signature: string | undefined } {
  if (authorization !== undefined) {
    return parseAuthorization(textOf(authorization)) ?? { user: anybody, signature: undefined }
  }
  const signature = firstOf(query, 'signature')
  const user = firstOf(query, 'user')
  return signature === undefined || user === undefined
    ? { user: anybody, signature: undefined }
    : { user, signature }
}

/** Parses `<scheme> <user>:<hex>`; the user name may contain colons. Undefined for anything else. */
function parseAuthorization(text: string): { user: string; signature: string } | undefined {
  const space = text.indexOf(' ')
  const colon = text.lastIndexOf(':')
  const user = text.slice(space + 1, colon).trimStart()
  const signature = text.slice(colon + 1)
  return space > 0 && colon > space && user !== '' && hexPattern.test(signature)
    ? { user, signature }
    : undefined
}

function signedHeaders(rawHeaders: readonly string[]): [string, string][] {
  const pairs: [string, string][] = []
  for (let at = 0; at + 1 < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] as string
    if (/^x-ell-/i.test(name)) pairs.push([name, textOf(rawHeaders[at + 1] as string)])
  }
  return pairs
}

/** node:http decodes headers as Latin-1, but clients sign them as UTF-8. */
function textOf(value: string): string {
  if (!beyondAscii.test(value)) return value
  return Buffer.from(value, 'latin1').toString('utf8')
}

/** The query and the header may both set an expiry time; the earlier one counts. NaN if one of them is malformed. */
function earliest(...expiries: readonly (string | string[] | undefined)[]): number | undefined {
  const given = expiries.filter((expiry) => expiry !== undefined)
  if (given.length === 0) return undefined
  return Math.min(
    ...given.map((expiry) =>
      typeof expiry === 'string' && secondsPattern.test(expiry) ? Number(expiry) : Number.NaN,
    ),
  )
}

export function firstOf(query: RequestTarget['query'], name: string): string | undefined {
  return query?.find(([each]) => each === name)?.[1]
}
