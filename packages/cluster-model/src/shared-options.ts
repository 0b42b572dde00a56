// The options that the machines of a cluster compare. See docs/design/formats/member.md.

/**
 * The keys under which member files and znodes store the options. They are part of those formats, and must never change: every machine
 * would take an option with a new key as changed, and apply it again.
 */
export const sharedOptionKeys = {
  key: 'BACKPACK_ACCESS_KEY or its secret',
  bucket: 'BACKPACK_BUCKET',
  publicRead: '--public-read',
  keepDeletedMs: '--keep-deleted',
  eraseAfterMs: '--erase-after',
  redis: '--redis',
  images: '--images-config or --presets',
  s3Domains: '--s3-domain',
} as const

export type SharedOption = keyof typeof sharedOptionKeys

/** How messages name the options. These may be reworded. */
export const sharedOptionLabels: Readonly<Record<SharedOption, string>> = {
  key: 'BACKPACK_ACCESS_KEY or its secret',
  bucket: 'BACKPACK_BUCKET',
  publicRead: '--public-read',
  keepDeletedMs: '--keep-deleted',
  eraseAfterMs: '--erase-after',
  redis: '--redis',
  images: '--images-config or --presets',
  s3Domains: '--s3-domain',
}

/** A key that only a later release knows is shown as it is. */
export function labelOfOptionKey(key: string): string {
  const option = (Object.keys(sharedOptionKeys) as SharedOption[]).find(
    (each) => sharedOptionKeys[each] === key,
  )
  return option === undefined ? key : sharedOptionLabels[option]
}
