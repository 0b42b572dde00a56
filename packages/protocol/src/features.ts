// The features that a bucket can require of the daemons of its cluster. docs/design/formats/buckets.md describes the feature gate.

/** What this version supports. Coordinators, replicators and image servers list it in the tree, and stores in their statistics. */
export const supportedFeatures = [
  'bucket-namespaces',
  'bucket-closing',
  'bucket-lifecycle',
  'object-tags',
  'md5-etags',
  'trailing-metadata',
  'public-access',
  'public-variants',
  'required-mark',
  'accepted-images',
  'conditional-batches',
  'bucket-origin',
  'bucket-events',
  'current-copies',
  'object-acls',
  'kept-public',
  'origin-options',
  'origin-public',
  'event-authorization',
  'trash-thresholds',
  'bucket-quota',
  'stripped-slashes',
] as const

export type Feature = (typeof supportedFeatures)[number]

/** The features of `required` that this version does not support. */
export function unsupportedAmong(required: readonly string[] = []): string[] {
  return required.filter((feature) => !(supportedFeatures as readonly string[]).includes(feature))
}
