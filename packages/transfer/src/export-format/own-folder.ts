/** The folder in the target that an export reserves for its own files. */
export const ownFolder = '.backpack-export'

/**
 * The file in it that records what the exported files cannot hold: see listed-photo.ts. Lists written by 1.0.0 have only the names
 * that are under other paths.
 */
export const listName = 'escaped.ndjson'

/** The name prefix of incomplete files in it. */
export const partPrefix = 'part-'

/** An empty file in it, while an export in the order of the disks is unfinished. With this prefix, an import skips it. */
export const scanMarkName = `${partPrefix}scan`

/** The folder in it with files that were replaced, and that perhaps no export had written. */
export const replacedFolder = 'replaced'
