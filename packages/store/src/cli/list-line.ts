import { showName } from '@backpack/command-line'
import { formatBytes, formatTime } from '@backpack/system'

type Listed =
  | { readonly prefix: string }
  | { readonly name: string; readonly sizeBytes: number; readonly modifiedAtMs: number }

const sizeWidth = 9
const timeWidth = 22

/** A line of `backpack list`. A long line has the size and the time before the name. */
export function listLine(entry: Listed, isLong: boolean): string {
  const name = showName('prefix' in entry ? entry.prefix : entry.name)
  if (!isLong) return name
  if ('prefix' in entry) return `${' '.repeat(sizeWidth + timeWidth)}  ${name}`
  return `${formatBytes(entry.sizeBytes).padStart(sizeWidth)}  ${formatTime(entry.modifiedAtMs)}  ${name}`
}
