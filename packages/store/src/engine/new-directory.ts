// Prevents a store from being created among a user's photos. A folder that contains other files never becomes a store.
import type { Dirent } from 'node:fs'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { StoreError } from '../errors.js'

const identityFile = 'store.json'

/** The folders that a store may have before, or without, its store.json, and the files in them. */
const ownFolders: Readonly<Record<string, RegExp>> = {
  volumes: /^\d{8}\.(volume|index|sealed)(\.|$)/,
  sizes: /^\d{8}\.(volume|index)$/,
  incoming: /^(\d+\.part|clean-stop\.json(\.tmp)?)$/,
  names: /^(level|runs|index\.json(\.tmp)?)$/,
  changes: /^(level|unchecked|(index|checked)\.json(\.tmp)?)$/,
}
const ownFile =
  /^(lock-\d+-[0-9a-f]+|(store|damaged|clock|compaction|scrub|tombstones|retired|hold|trash-holds|erase|deaths|lineage|fence|history|model|rolled-back)\.json)(\.tmp)?$|^removal\.tmp$/

/** A new disk or a new home directory has these. Names that begin with a dot are treated the same. */
const systemEntry =
  /^(\..*|lost\+found|System Volume Information|\$RECYCLE\.BIN|@eaDir|desktop\.ini|Thumbs\.db)$/i

/**
 * Throws DIRECTORY_NOT_EMPTY (details.directory, details.found) if the directory is not a store and has files that no store made. A
 * directory may be missing.
 */
export async function refuseForeignFiles(directory: string): Promise<void> {
  const found = await foreignEntry(directory)
  if (found === undefined) return
  throw new StoreError(
    'DIRECTORY_NOT_EMPTY',
    `${directory} is not a store, and has other files in it, such as ${found}. A new store needs an empty directory`,
    { directory, found },
  )
}

async function foreignEntry(directory: string): Promise<string | undefined> {
  const entries = await entriesOf(directory)
  if (entries.some(({ name }) => name === identityFile)) return undefined
  for (const entry of entries) {
    const { name } = entry
    if (systemEntry.test(name) || ownFile.test(name)) continue
    const ownFiles = ownFolders[name]
    if (ownFiles === undefined || !entry.isDirectory()) return name
    const inside = await entriesOf(join(directory, name))
    const foreign = inside.find((each) => !ownFiles.test(each.name) && !systemEntry.test(each.name))
    if (foreign !== undefined) return join(name, foreign.name)
  }
  return undefined
}

async function entriesOf(directory: string): Promise<Dirent[]> {
  try {
    return await fs.readdir(directory, { withFileTypes: true })
  } catch (error) {
    // If the path is not a directory, the attempt to create it reports that.
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ENOTDIR') return []
    throw error
  }
}
