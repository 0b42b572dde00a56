// The current view is in the fragment of the URL. Following a link only shows something, and never changes it.

export interface Route {
  readonly view?: string | undefined
  readonly bucket?: string | undefined
  /** Empty, or with a final slash. */
  readonly folder?: string | undefined
  readonly search?: string | undefined
  /** See `orders`. Default: by name. */
  readonly order?: string | undefined
  /** `list`. Default: a grid. */
  readonly layout?: string | undefined
  /** A number of days, or a month such as `2026-12`. Default: 30 days. */
  readonly period?: string | undefined
  /** The key of the object whose details are open. */
  readonly object?: string | undefined
}

export function hrefOf(route: Route): string {
  const given = Object.entries(route).filter((entry): entry is [string, string] => Boolean(entry[1]))
  return `#${new URLSearchParams(given).toString().replaceAll('%2F', '/')}`
}

export function navigate(route: Route, { replace = false } = {}): void {
  if (replace) location.replace(hrefOf(route))
  else location.assign(hrefOf(route))
}

export function currentRoute(): Route {
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1)))
}
