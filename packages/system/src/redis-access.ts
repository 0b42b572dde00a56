// How a program logs in at a Redis server, and what it reports when that fails. This file does not import the Redis client, so that
// every package can use it.
import { type Secret, secretMask } from '@backpack/protocol'
import { isIP } from 'node:net'

export interface RedisAccess {
  /** An ACL user. Undefined: Redis applies the password to its default user. */
  readonly user?: string | undefined
  readonly password?: Secret | undefined
  /** Whether connections are encrypted. With `ca` they always are. */
  readonly tls?: boolean | undefined
  /** The certificates of the authorities to trust, as PEM, instead of those that Node trusts. */
  readonly ca?: string | undefined
}

/** The same as options of the Redis client. They contain the password: pass them on, and do not store them. */
export interface RedisLogin {
  readonly username?: string
  readonly password?: string
  readonly tls?: { readonly ca?: string; readonly servername?: string }
}

export function redisLogin(host: string, { user, password, tls, ca }: RedisAccess): RedisLogin {
  // Proxies route by the server name, which Node sends only on request. It may be no address, and has no final dot (RFC 6066, 3).
  const name = isIP(host) === 0 ? { servername: host.replace(/\.$/, '') } : {}
  return {
    ...(user === undefined ? {} : { username: user }),
    ...(password === undefined ? {} : { password: password.reveal() }),
    ...(ca === undefined ? (tls === true ? { tls: name } : {}) : { tls: { ca, ...name } }),
  }
}

/** The error of a Redis client in words for an administrator. */
export interface RedisFailure {
  /** Follows the address of the server: `refuses the password: …`. */
  readonly why: string
  /** Whether only a change of the settings can help. */
  readonly isRejected: boolean
  /** Set if Redis responds and can be read, but accepts no writes at present. */
  readonly noWrites: NoWrites | undefined
  /**
   * For logs. The client's own error has the command that failed, and so perhaps the password. Some servers repeat it in their
   * message, too.
   */
  readonly cause: Error | undefined
}

/** Why a Redis accepts no writes. A `replica` was perhaps the primary until now. Then a new connection may lead to the new one. */
export type NoWrites = 'full' | 'unsaved' | 'replica' | 'alone'

const noWritesOf: Readonly<Record<string, NoWrites>> = {
  OOM: 'full',
  MISCONF: 'unsaved',
  READONLY: 'replica',
  NOREPLICAS: 'alone',
}
export const noWritesWhy: Readonly<Record<NoWrites, string>> = {
  full: 'is full and rejects writes: raise its maxmemory',
  unsaved: 'cannot save to its disk and rejects writes: check its log',
  replica: 'is a read-only replica: use the address of its primary',
  alone: 'has fewer replicas than min-replicas-to-write and rejects writes',
}
/** Redis 6 puts the error of a command into a longer one when a script ran it. */
const noWritesPattern = new RegExp(`(?:^|: -)(${Object.keys(noWritesOf).join('|')}) `)

const passwordAdvice = 'give it with --redis-password-file or BACKPACK_REDIS_PASSWORD'
const caAdvice = 'give the CA certificate with --redis-ca-file or BACKPACK_REDIS_CA_FILE'
const tlsAdvice = 'enable it with --redis-tls or BACKPACK_REDIS_TLS=1'
const plainAdvice = 'use its TLS port, or disable TLS'

const unsupported = {
  sentinel: 'is a Sentinel, which is not supported: use the address of the primary',
  cluster: 'is part of a Redis Cluster, which is not supported: use a server with cluster-enabled no',
}

export function explainRedisError(error: unknown, access: RedisAccess): RedisFailure {
  const cause = withoutPassword(error, access.password)
  const rejection = cause === undefined ? undefined : errorResponseOf(cause, access)
  if (rejection !== undefined) return { why: rejection, isRejected: true, noWrites: undefined, cause }
  const noWrites = noWritesOf[noWritesPattern.exec(cause?.message ?? '')?.[1] ?? '']
  if (noWrites !== undefined) return { why: noWritesWhy[noWrites], isRejected: false, noWrites, cause }
  const mismatch = wrongKindIn(cause?.message ?? '')
  if (mismatch !== undefined) return { why: mismatch, isRejected: false, noWrites: undefined, cause }
  const message = cause === undefined || cause.message === '' ? '' : `: ${cause.message}`
  const why = `does not respond${message}${hintFor(cause, access)}`
  return { why, isRejected: false, noWrites: undefined, cause }
}

function wrongKindIn(message: string): string | undefined {
  if (/^(?:MOVED|CROSSSLOT|CLUSTERDOWN) /.test(message)) return unsupported.cluster
  const command = /^ERR unknown command .(?!auth|hello)(\w+)/i.exec(message)?.[1]
  return (
    command && `lacks the command ${command.toUpperCase()}. It is disabled, or this ${unsupported.sentinel}`
  )
}

function errorResponseOf(
  { code = '', message }: NodeJS.ErrnoException,
  { user }: RedisAccess,
): string | undefined {
  const [word] = message.split(' ', 1)
  if (word === 'NOAUTH') return `requires a password: ${passwordAdvice}`
  if (word === 'WRONGPASS') {
    const whose = user === undefined ? 'its default user' : `its user ${JSON.stringify(user)}`
    return `refuses the password of ${whose}: ${passwordAdvice}, and another user with --redis-user`
  }
  if (word === 'NOPERM' || message.includes('ACL failure'))
    return `denies this user a required permission: ${message}. Change the rules of the user with ACL SETUSER`
  if (unknownAuthority.has(code)) return `has a certificate from an unknown authority (${code}): ${caAdvice}`
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `has a certificate for other addresses: ${message}. Use an address that the certificate names`
  if (code.startsWith('CERT_')) return `has a certificate that is not valid (${code}): renew it`
  if (code.includes('ALERT_CERTIFICATE_REQUIRED'))
    return 'requires client certificates: set tls-auth-clients no in its configuration'
  if (noTls.has(code)) return `does not speak TLS at this port (${code}): ${plainAdvice}`
  return undefined
}

/** With and without TLS, the wrong kind of port looks like an unreachable server: it does not respond, or closes the connection. */
function hintFor(cause: NodeJS.ErrnoException | undefined, { tls, ca }: RedisAccess): string {
  const isEncrypted = tls === true || ca !== undefined
  if (cause !== undefined && cause.code !== (isEncrypted ? 'ETIMEDOUT' : 'ECONNRESET')) return ''
  return isEncrypted
    ? `. If it does not speak TLS at this port, ${plainAdvice}`
    : `. If it accepts only TLS, ${tlsAdvice}`
}

function withoutPassword(error: unknown, password: Secret | undefined): NodeJS.ErrnoException | undefined {
  if (!(error instanceof Error)) return undefined
  const { code } = error as NodeJS.ErrnoException
  const text = password?.reveal()
  // The first word is the code of the error, even if the password is the same word.
  const [word = '', ...rest] = error.message.split(/(?= )/)
  const message = text === undefined ? error.message : word + rest.join('').replaceAll(text, secretMask)
  return Object.assign(new Error(message), typeof code === 'string' ? { code } : {})
}

const unknownAuthority: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])
const noTls: ReadonlySet<string> = new Set([
  'EPROTO',
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_PACKET_LENGTH_TOO_LONG',
])

/** Why this kind of server cannot be used, from the response to INFO. It follows the address of the server. */
export function unsupportedModeOf(info: string): string | undefined {
  // Valkey has the second name.
  const mode = /^(?:redis|server)_mode:(\w+)/m.exec(info)?.[1]
  return mode === 'sentinel' || mode === 'cluster' ? unsupported[mode] : undefined
}

/**
 * The policy by which a Redis evicts keys when its memory is full, from the response to INFO. Undefined: it evicts none. Unlike CONFIG,
 * INFO is seldom forbidden.
 */
export function evictionPolicyOf(info: string): string | undefined {
  const limit = /^maxmemory:(\d+)/m.exec(info)?.[1]
  const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1]
  return limit === '0' || policy === 'noeviction' ? undefined : (policy ?? 'not told')
}
