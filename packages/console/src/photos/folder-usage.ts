// Adds up a listing by subfolder, for `backpack du`, the client library and the console. Pure, except for its rests.

export interface Usage {
  /** The folder, with its final slash. Empty for the whole bucket. */
  readonly prefix: string
  objects: number
  sizeBytes: number
}

/** Its own figures include the subfolders. */
export interface FolderUsage extends Usage {
  /** The largest first. */
  readonly folders: readonly Usage[]
}

export type ListedSizes = readonly { readonly key: string; readonly sizeBytes: number }[]

const restMsMax = 1_000

/** `pages` has every object below `prefix`. Each page is followed by a rest of its own duration, which leaves the server to visitors. */
export async function sumFolders(
  prefix: string,
  pages: AsyncIterable<ListedSizes>,
  onProgress?: (objects: number) => void,
): Promise<FolderUsage> {
  const total: Usage = { prefix, objects: 0, sizeBytes: 0 }
  const folders = new Map<string, Usage>()
  let askedAtMs = performance.now()
  for await (const page of pages) {
    for (const { key, sizeBytes } of page) {
      const folder = key.slice(0, key.indexOf('/', prefix.length) + 1)
      const own = folders.get(folder) ?? { prefix: folder, objects: 0, sizeBytes: 0 }
      if (folder !== '') folders.set(folder, own)
      for (const sum of [total, own]) {
        sum.objects++
        sum.sizeBytes += sizeBytes
      }
    }
    onProgress?.(total.objects)
    await new Promise((resolve) => setTimeout(resolve, Math.min(restMsMax, performance.now() - askedAtMs)))
    askedAtMs = performance.now()
  }
  return { ...total, folders: [...folders.values()].sort((one, other) => other.sizeBytes - one.sizeBytes) }
}
