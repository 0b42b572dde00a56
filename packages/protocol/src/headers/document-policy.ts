// Keeps an uploaded page from running scripts in the origin of the server that sends it. A browser runs scripts in HTML, SVG and all
// other XML, and new types appear. So the policy applies to every type not known to be safe.

export const documentPolicyHeader = 'content-security-policy'

/** Shows text, styles and pictures of the document itself. Runs, loads and sends nothing. */
export const documentPolicy =
  "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:; font-src data:"

/**
 * Types that a browser shows without running anything, or saves. With a comma a value has several types, and a browser takes
 * the last one. The edge has this expression in its nginx configuration.
 */
export const safeTypes =
  /^(?:(?:image|audio|video|font)\/(?![^;]*(?:xml|svg))[\w.+-]+|text\/(?:plain|csv|markdown)|application\/(?:octet-stream|json|pdf|zip|gzip))\s*(?:;[^,]*)?$/i

/** The value of `documentPolicyHeader` for a blob of this type. Undefined if it needs none. */
export function documentPolicyFor(contentType: string): string | undefined {
  return safeTypes.test(contentType) ? undefined : documentPolicy
}
