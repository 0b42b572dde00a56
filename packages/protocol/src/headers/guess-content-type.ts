// Derives the content type from a name.
import { lookup } from 'mime-types'
import { posix } from 'node:path'

const beginsQuery = /\?[\w.-]+=/y

/**
 * Returns the type for the extension of a name, or undefined if it is unknown. A query string is ignored. But a question mark may
 * also be part of the name of a file or folder: `Who is it?/1.jpg`.
 */
export function guessContentType(name: string): string | undefined {
  const mark = name.indexOf('?')
  if (mark === -1) return typeOf(name)
  beginsQuery.lastIndex = mark
  const file = posix.basename(name)
  const [path = ''] = file.split('?', 1)
  return (beginsQuery.test(name) ? typeOf(name.slice(0, mark)) : undefined) ?? typeOf(path) ?? typeOf(file)
}

function typeOf(path: string): string | undefined {
  const extension = posix.extname(path)
  return (extension !== '' && lookup(extension)) || undefined
}
