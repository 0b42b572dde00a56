/** The folder in the target that an export keeps for itself. */
export const ownFolder = '.backpack-export'

/** The file in it that says what files cannot: see listed-photo.ts. Lists of earlier releases have only the names that are under other paths. */
export const listName = 'escaped.ndjson'

/** The beginning of the names of files in it that are not complete. */
export const partPrefix = 'part-'

/** The folder in it with files that were replaced, and that perhaps no export had written. */
export const replacedFolder = 'replaced'
