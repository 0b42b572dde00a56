// Links that work without an Authorization header: user, expiry and signature are in the query, so that a browser can
// follow them. Pure functions.
import { idTextSchema } from '@backpack/cluster-model'
import { checkName, ClusterError, pathOfName, Secret, signedText, signText } from '@backpack/protocol'

/** The gateway accepts at most twelve digits. */
export const expiresAtSecondsMax = 999_999_999_999

const methods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'PUT', 'POST'])
/** Their paths have the form `/<handler>/<bucket>/<key>`. */
const blobHandlers: ReadonlySet<string> = new Set(['get', 'lookup', 'redirect', 'upload', 'delete'])
const controlCharacter = /[\u0000-\u001f\u007f]/

export interface LinkRequest {
  /** `GET` (which also allows HEAD), `PUT` or `POST`. */
  readonly method: string
  /** The path at the gateway, not encoded: `/get/1/holidays/a b.jpg`. */
  readonly path: string
  /** Further parameters that the signature covers, such as those of an image variant: `{ w: '400' }`. Default: none. */
  readonly query?: Readonly<Record<string, string>> | undefined
  /** The user's name in the shard's ACL. */
  readonly user: string
  /** Whole seconds since 1970. After this time the link is refused. */
  readonly expiresAtSeconds: number
  /** The user's token in the shard's ACL. */
  readonly token: string | { reveal(): string }
}

/**
 * Returns the request target, percent-encoded: `/get/1/hi.txt?expires=…&user=…&signature=…`. It does not contain the token.
 * Throws NAME_INVALID, NAME_RESERVED or NAME_TOO_LONG if the path would be changed in transit or cannot lead to a blob, and
 * TypeError for an invalid method, query or expiry time.
 */
export function signLink({
  method,
  path,
  query: given = {},
  user,
  expiresAtSeconds,
  token,
}: LinkRequest): string {
  if (!methods.has(method)) throw new TypeError('method: must be GET, HEAD, PUT or POST')
  if (!Number.isInteger(expiresAtSeconds) || expiresAtSeconds < 0 || expiresAtSeconds > expiresAtSecondsMax) {
    throw new TypeError(`expiresAtSeconds: must be a whole number, 0 to ${expiresAtSecondsMax}`)
  }
  if (['expires', 'user', 'signature'].some((name) => Object.hasOwn(given, name)))
    throw new TypeError('query: must not have expires, user or signature')
  checkPath(path)
  const parameters: [string, string][] = [
    ...Object.entries(given),
    ['expires', String(expiresAtSeconds)],
    ['user', user],
  ]
  const key = new Secret(typeof token === 'string' ? token : token.reveal())
  const signature = signText(key, signedText({ method, path, query: parameters }))
  const query = [...parameters, ['signature', signature] as const].map(([name, value]) => {
    return `${encodeURIComponent(name)}=${encodeURIComponent(value)}`
  })
  return `${pathOfName(path.slice(1))}?${query.join('&')}`
}

function checkPath(path: string): void {
  if (controlCharacter.test(path)) {
    throw new ClusterError('NAME_INVALID', 'The path of a link must hold no control characters')
  }
  if (!path.startsWith('/') || !path.isWellFormed()) {
    throw new ClusterError(
      'NAME_INVALID',
      'The path of a link must begin with a slash and be well-formed Unicode',
    )
  }
  // Browsers, curl and proxies resolve these segments, even encoded ones.
  if (path.split('/').some((part) => part === '.' || part === '..')) {
    throw new ClusterError('NAME_INVALID', 'A link cannot lead to a name with . or .. between its slashes')
  }
  const [, handler = '', ...rest] = path.split('/')
  if (handler === 'nobucket_upload') checkName(rest.join('/'))
  if (!blobHandlers.has(handler)) return
  const [bucket, ...key] = rest
  if (!idTextSchema.safeParse(bucket).success) {
    throw new ClusterError('NAME_INVALID', `The path of a link must be /${handler}/<bucket>/<key>`)
  }
  checkName(key.join('/'))
}
