// What the configuration file may contain. The names are Backrunner's, except for redirect-token-file, upload-idle-timeout,
// trusted-proxies, and the value `node` of redirect-port.
import { isNetwork, Secret, trimHeaderValue } from '@backpack/protocol'
import { parseDuration, secretBytesMax, secretBytesMin, withUnit } from '@backpack/system'
import { validateHeaderName, validateHeaderValue } from 'node:http'
import * as z from 'zod'
import { isOverlapping, type ListenAddress, parseListenAddress } from '../../common/listen-address.js'
import { isSection } from './section.js'

const secondsMax = 86_400
/** A shorter timer would only keep the machine busy. */
const secondsMin = 0.05
const textCharactersMax = 4_096
const entriesMax = 200
const portMax = 65_535

/**
 * Headers that belong to one connection or to the framing of one response. Not every response can have them (RFC 9110,
 * 7.6.1).
 */
const perResponseHeaders: ReadonlySet<string> = new Set([
  'connection',
  'content-encoding',
  'content-length',
  'content-range',
  'keep-alive',
  'proxy-authenticate',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
])

/** Headers that the gateway itself sets. */
const gatewayHeaders: ReadonlySet<string> = new Set([
  'accept-ranges',
  'allow',
  'authorization',
  'content-type',
  'date',
  'etag',
  'last-modified',
  'location',
  'retry-after',
  'x-backpack-copies',
  'x-backpack-shard',
  'x-backpack-version',
  'x-ell-file',
  'x-ell-file-offset',
  'x-ell-mtime',
  'x-ell-signature-timeout',
  'x-ell-signtime',
  'x-ell-total-size',
])

const mediaTypePattern = /^[!#$%&'*+.^_`|~\w-]+\/[!#$%&'*+.^_`|~\w-]+(\s*;[\t\x20-\x7e]*)?$/

/** An empty string counts as missing, because Go programs write it that way. */
const lineSchema = (typeMessage: string) =>
  z
    .string(typeMessage)
    .max(textCharactersMax, `must have at most ${textCharactersMax} characters`)
    .refine((text) => !/[\0\r\n]/.test(text), 'must be one line')
    .transform((text) => (text === '' ? undefined : text))
    .optional()

const stringMessage = 'must be a string; put the value in quotes'
const textSchema = lineSchema(stringMessage)

const addressMessage = 'must be host:port, such as 127.0.0.1:8080, "[::1]:8080", or :8080 for all interfaces'
const addressSchema = lineSchema(addressMessage).transform((text, context): ListenAddress | undefined => {
  if (text === undefined) return undefined
  const address = parseListenAddress(text)
  if (address === undefined) context.addIssue(addressMessage)
  return address
})

const toSeconds = withUnit((text) => {
  const milliseconds = parseDuration(text)
  return milliseconds === undefined ? undefined : milliseconds / 1000
})

function secondsIn(min: number) {
  const message = `must be a number of seconds from ${min} to ${secondsMax}, or a duration such as 20s`
  return z.preprocess(toSeconds, z.number(message).min(min, message).max(secondsMax, message))
}

function secondsSchema({ ifMissing, min = secondsMin }: { ifMissing: number; min?: number }) {
  return secondsIn(min).default(ifMissing)
}

/** For times that are always used in whole seconds. */
function wholeSecondsSchema({ ifMissing }: { ifMissing: number }) {
  const message = `must be a whole number of seconds from 1 to ${secondsMax}, or a duration such as 20s`
  return z.preprocess(toSeconds, z.int(message).min(1, message).max(secondsMax, message)).default(ifMissing)
}

const ratioMessage = 'must be a number from 0 to 1'
const ratioSchema = z.number(ratioMessage).min(0, ratioMessage).max(1, ratioMessage).optional()

const tokenSchema = textSchema.transform((text, context) => {
  if (text === undefined) return undefined
  if (text.trim() !== text) context.addIssue('must not begin or end with a space')
  // Stores have the same limits.
  const sizeBytes = Buffer.byteLength(text)
  if (sizeBytes < secretBytesMin || sizeBytes > secretBytesMax)
    context.addIssue(`must have ${secretBytesMin} to ${secretBytesMax} bytes`)
  return new Secret(text)
})

const redirectPortMessage = 'must be a port from 1 to 65535, 0 for none, or node for the port of each store'
const redirectPortSchema = z
  .union([z.number(), z.literal('node')], redirectPortMessage)
  .refine(
    (port) => port === 'node' || (Number.isInteger(port) && port >= 0 && port <= portMax),
    redirectPortMessage,
  )
  .default(0)

const proxiesMessage = 'must be a list of addresses and networks, such as 127.0.0.1 and 10.0.0.0/8'
const proxiesSchema = z
  .array(z.string(proxiesMessage).refine(isNetwork, proxiesMessage), proxiesMessage)
  .max(entriesMax, `must have at most ${entriesMax} entries`)
  .default([])

const mapMessage = 'must be a map of indented "key: value" lines, with a space after each colon'
const mapSchema = z.record(z.string(), z.unknown(), mapMessage)

const headersSchema = mapSchema.default({}).transform((map, context) => {
  const headers: [string, string][] = []
  const seen = new Set<string>()
  const entries = Object.entries(map)
  if (entries.length > entriesMax) context.addIssue(`must have at most ${entriesMax} entries`)
  for (const [name, given] of entries.slice(0, entriesMax)) {
    // YAML does not parse `600` and `true` as strings.
    const value = typeof given === 'boolean' || Number.isSafeInteger(given) ? String(given) : given
    const refuse = (message: string) => context.addIssue({ code: 'custom', path: [name], message })
    const lowerCase = name.toLowerCase()
    if (typeof value !== 'string') refuse(stringMessage)
    else if (!isHeaderName(name)) refuse('is not a valid header name')
    else if (perResponseHeaders.has(lowerCase)) refuse('cannot be set on every response; remove it')
    else if (gatewayHeaders.has(lowerCase)) refuse('is set by the gateway itself')
    else if (seen.has(lowerCase))
      refuse('is a duplicate, because header names ignore case; remove one of them')
    else if (value.length > textCharactersMax || !isHeaderValue(name, value))
      refuse('is not a valid header value')
    // The space around a value is removed, because HTTP drops it and a redirect signs what the client gets.
    else headers.push([name, trimHeaderValue(value)])
    seen.add(lowerCase)
  }
  return headers
})

const contentTypesSchema = mapSchema.default({}).transform((map, context) => {
  const types: { suffix: string; type: string }[] = []
  const entries = Object.entries(map)
  if (entries.length > entriesMax) context.addIssue(`must have at most ${entriesMax} entries`)
  for (const [name, type] of entries.slice(0, entriesMax)) {
    // Some configurations write `*.jpg`.
    const suffix = name.replace(/^\*(?=.)/, '')
    if (suffix === '') context.addIssue('must not have an empty suffix')
    else if (typeof type === 'string' && type.length <= textCharactersMax && mediaTypePattern.test(type))
      types.push({ suffix, type })
    else context.addIssue({ code: 'custom', path: [name], message: 'must be a type such as video/mp4' })
  }
  return types.sort((one, other) => other.suffix.length - one.suffix.length)
})

const inertNumber = z.number('must be a number').optional()
const inertText = z.string(stringMessage).optional()

/** Options of Elliptics, which Backpack does not use. They are checked, to find typing errors, and then ignored. */
const ellipticsSchema = z.strictObject({
  'log-file': inertText,
  'log-level': inertText,
  'log-prefix': inertText,
  remote: z.array(z.string(stringMessage), 'must be a list').optional(),
  'metadata-groups': z.array(z.number('must be a number'), 'must be a list').optional(),
  'backrunner-config-key': inertText,
  'bucket-list-key': inertText,
  'node-config': mapSchema.optional(),
})

export const inertProxyNames = ['redirect-root', 'reader-io-flags', 'writer-io-flags'] as const

const proxyFields = z.strictObject(
  {
    /**
     * The HTTP listen address: `host:port`, `[IPv6]:port`, or `:port` for all interfaces. It must differ from the coordinator's
     * own address.
     */
    address: addressSchema,
    /** The HTTPS listen address, in the same form. It supports TLS 1.2 and 1.3, with a handshake timeout of 10 s. */
    https_address: addressSchema,
    /** A PEM file with the certificate, followed by its intermediate certificates. Required with `https_address`. */
    cert_file: textSchema,
    /** A PEM file with the private key. Required with `https_address`. */
    key_file: textSchema,
    /** A connection is closed after this long without a request, or if the client stops reading the response. Default: `60`. */
    'idle-timeout': secondsIn(secondsMin).optional(),
    /**
     * An upload that stalls for this long fails with 408. With 0, the coordinator's `--upload-silence` applies. Default:
     * `idle-timeout` if it is set, otherwise `0`.
     */
    'upload-idle-timeout': secondsIn(0).optional(),
    /**
     * Addresses and networks of proxies whose `X-Forwarded-For` identifies the client for per-client limits, such as
     * `[127.0.0.1, 10.0.0.0/8]`.
     */
    'trusted-proxies': proxiesSchema,
    /**
     * A shard with a smaller fraction of free space (0 to 1) is used only if there is no better one. Both ratios also apply to
     * the plain API. Default: `0.2`, or the hard ratio if that is higher.
     */
    'free-space-ratio-soft': ratioSchema,
    /**
     * The fraction of a shard that always stays free. It cannot exceed the soft ratio. Default: `0.15`, or the soft ratio if
     * that is lower.
     */
    'free-space-ratio-hard': ratioSchema,
    /** How often the configuration and the certificate are reloaded. Changes to access lists and shards do not wait for it. */
    'bucket-update-interval': secondsSchema({ ifMissing: 30 }),
    /**
     * How often the coordinator polls the stores for statistics. Between polls, the free space limits do not count uploads
     * through other coordinators.
     */
    'bucket-stat-update-interval': secondsSchema({ ifMissing: 3 }),
    /**
     * The store port to which `/redirect/` sends clients. `node` uses each store's port in the cluster configuration, and 0
     * disables redirects.
     */
    'redirect-port': redirectPortSchema,
    /** The token that signs redirects, 16 to 4,096 bytes. The stores need the same token. */
    'redirect-token': tokenSchema,
    /** A file that contains the token. Use it instead of `redirect-token` to keep secrets out of the configuration. */
    'redirect-token-file': textSchema,
    /** How long a redirect link is valid, in whole seconds. */
    'redirect-signature-timeout': wholeSecondsSchema({ ifMissing: 60 }),
    /** Ignored; accepted for compatibility with Backrunner. */
    'redirect-root': inertText,
    /**
     * Headers added to every response, including errors. You cannot set connection or body headers, such as `Connection` and
     * `Content-Length`, or those that the gateway sets, such as `Content-Type`, `Date`, `ETag`, `Location`, `Authorization` and
     * `X-Ell-File`.
     */
    headers: headersSchema,
    /** The directory of static files. Without it, none are served. */
    root: textSchema,
    /** Content types by the ending of the name, such as `mp4: video/mp4`. Case is ignored, and the longest match applies. */
    'content-types': contentTypesSchema,
    /** Ignored; accepted for compatibility with Backrunner. */
    'reader-io-flags': inertNumber,
    /** Ignored; accepted for compatibility with Backrunner. */
    'writer-io-flags': inertNumber,
    /** How long a configuration sent over HTTP overrides the file. With 0, it lasts until the next reload. */
    'disable-config-update-for-seconds': secondsSchema({ ifMissing: 0, min: 0 }),
  },
  mapMessage,
)

/** Checks the fields together. A field that is wrong by itself was reported before, and may have any value here. */
function checkCombinations(proxy: z.output<typeof proxyFields>, context: z.RefinementCtx): void {
  const refuse = (name: string, message: string) =>
    context.addIssue({ code: 'custom', path: [name], message })
  const { address, https_address: httpsAddress } = proxy
  if (typeof address === 'object' && typeof httpsAddress === 'object' && isOverlapping(address, httpsAddress))
    refuse('https_address', 'must differ from address')
  if (httpsAddress !== undefined) {
    for (const name of ['cert_file', 'key_file'] as const)
      if (proxy[name] === undefined) refuse(name, 'is required with https_address')
  }
  const { 'free-space-ratio-soft': soft, 'free-space-ratio-hard': hard } = proxy
  if (soft !== undefined && hard !== undefined && hard > soft)
    refuse('free-space-ratio-hard', 'must not be above free-space-ratio-soft')
  const { 'redirect-token': token, 'redirect-token-file': tokenFile } = proxy
  if (token !== undefined && tokenFile !== undefined)
    refuse('redirect-token-file', 'cannot be combined with redirect-token; remove one of them')
  if (
    ![undefined, 0].includes(proxy['redirect-port'] as number) &&
    token === undefined &&
    tokenFile === undefined
  )
    refuse('redirect-token-file', 'is required with redirect-port, unless redirect-token is set')
}

// This check runs even if a field is wrong, so that every problem is reported at once.
const proxySchema = proxyFields.check(
  z.superRefine(checkCombinations, { when: ({ value }) => isSection(value) }),
)

export const fileSchema = z.strictObject(
  { elliptics: ellipticsSchema.optional(), proxy: proxySchema },
  'must be a map with a section "proxy"',
)

const knownNames = { elliptics: ellipticsSchema.shape, proxy: proxyFields.shape }

/** Removes known names that have no value. Unknown names stay, so that they are refused. */
export function omitBlankNames(value: unknown): unknown {
  if (!isSection(value)) return value
  const sections: Record<string, unknown> = { ...value }
  if (sections['elliptics'] === null) delete sections['elliptics']
  for (const [name, known] of Object.entries(knownNames)) {
    const section = sections[name]
    if (!isSection(section)) continue
    sections[name] = Object.fromEntries(
      Object.entries(section).filter(([each, setting]) => setting !== null || !Object.hasOwn(known, each)),
    )
  }
  return sections
}

/** Whether the text is an IP address, optionally with a network prefix length. */
function isHeaderName(name: string): boolean {
  try {
    validateHeaderName(name)
    return true
  } catch {
    return false
  }
}

/** Whether the value has no line breaks and other control characters. */
function isHeaderValue(name: string, value: string): boolean {
  try {
    validateHeaderValue(name, value)
    return true
  } catch {
    return false
  }
}
