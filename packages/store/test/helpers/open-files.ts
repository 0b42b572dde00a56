import { readdirSync, readlinkSync } from 'node:fs'

/** The files below a directory that this process has open. */
export function openFilesBelow(path: string): string[] {
  return readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const file = readlinkSync(`/proc/self/fd/${fd}`)
      return file.startsWith(path) ? [file] : []
    } catch {
      return []
    }
  })
}
