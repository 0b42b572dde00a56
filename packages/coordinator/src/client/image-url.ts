import { createHash } from 'node:crypto'

/** Such as `{ w: 400, ar: '16:9', fit: 'crop' }`. An array becomes a comma-separated list, and undefined is left out. */
export type ImageParameters = Readonly<
  Record<string, string | number | readonly (string | number)[] | undefined>
>

export interface ImageUrlOptions {
  /** The content of the image server's `tokenFile`. With it, the URL is signed and exempt from the allow-lists. */
  readonly token?: string | undefined
}

/**
 * Returns the URL of an image variant. `original` is the percent-encoded URL or absolute path of a photo, as the image server
 * receives it. Its query is kept, so it can be presigned, but `parameters` replace those of the same name. The signature is that
 * of imgix, which does not cover the host: add the parameter `bucket` to make it valid in that bucket only.
 * Throws TypeError for a relative path or an empty token.
 */
export function imageUrl(
  original: string | URL,
  parameters: ImageParameters,
  { token }: ImageUrlOptions = {},
): string {
  const isPath = String(original).startsWith('/')
  if (token?.trim() === '') throw new TypeError('token: must not be empty')
  const url = new URL(isPath ? `http://localhost${String(original)}` : original)
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined)
  const replaced = new Set(['', 's', ...given.map(([name]) => name)])
  const kept = url.search
    .slice(1)
    .split('&')
    .filter((pair) => !replaced.has(pair.split('=')[0] ?? ''))
  const added = given.map(
    ([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(String(value))}`,
  )
  url.search = [...kept, ...added].join('&')
  if (token !== undefined && url.search !== '')
    url.search += `&s=${createHash('md5').update(`${token.trim()}${url.pathname}${url.search}`).digest('hex')}`
  return isPath ? url.pathname + url.search : url.href
}
