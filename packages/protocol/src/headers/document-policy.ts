// Keeps an uploaded page from running scripts in the origin of the server that sends it. A browser runs scripts in HTML, SVG and all
// other XML, and new types appear. So the policy applies to every type not known to be safe.

export const documentPolicyHeader = 'content-security-policy'

/** Shows text, styles and pictures of the document itself. Runs, loads and sends nothing. */
export const documentPolicy =
  "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:; font-src data:"

/**
 * Types that a browser shows without running anything, or saves. A value can be a list, of which a browser takes the last type. So
 * no slash may follow a comma, which leaves `video/webm;codecs=vp8,opus`. The edge has this expression in its nginx configuration.
 */
export const safeTypes =
  /^(?:(?:image|audio|video|font)\/(?![^;]*(?:xml|svg))[\w.+-]+|text\/(?:plain|csv|markdown)|application\/(?:octet-stream|json|pdf|ogg|zip|gzip))\s*(?:;[^,]*(?:,[^/]*)?)?$/i

/** The value of `documentPolicyHeader` for a blob of this type. Undefined if it needs none. */
export function documentPolicyFor(contentType: string): string | undefined {
  return safeTypes.test(contentType) ? undefined : documentPolicy
}
