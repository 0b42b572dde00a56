// How the commands and the console read a folder to which they give access.
import * as z from 'zod'

/** `shop`, `shop/` and `shop/*` are one folder. Only a star makes a prefix end within a name, as in `thumb_*`. An empty text stays empty. */
export function prefixOfFolder(text: string): string {
  return text.endsWith('*') ? text.slice(0, -1) : text.replace(/[^/]$/, '$&/')
}

export const folderMessage =
  'must be a folder such as public/, without a leading slash, and with no wildcard other than a final *'

export const publicFolder = z
  .string(folderMessage)
  .regex(/^[^*?/][^*?]*\*?$/, folderMessage)
  .transform(prefixOfFolder)

export const prefixesArgument = z.preprocess((given) => [given ?? []].flat(), z.array(publicFolder))
