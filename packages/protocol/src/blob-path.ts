// Converts blob names to request targets and back. A name is opaque UTF-8. On the wire, everything but unreserved characters and
// `/` is escaped.

/** Names of these characters stay as they are, and most names are such. encodeURIComponent() takes much longer to find that out. */
const unchanged = /^[\w./-]*$/

/** `/` and the percent-encoded name. This is the target to request from a store node. */
export function pathOfName(name: string): string {
  if (unchanged.test(name)) return `/${name}`
  return `/${encodeURIComponent(name).replaceAll('%2F', '/')}`
}

/** The name in a request target, decoded once. Undefined when its percent-encoding is not valid UTF-8. */
export function nameOfPath(path: string): string | undefined {
  try {
    return decodeURIComponent(path.slice(1))
  } catch {
    return undefined
  }
}
