import { readFileSync } from 'node:fs'

/** The pids of the children of a process that run this file, such as `worker.js`. Linux only. */
export function childrenRunning(pid: number, fileName: string): number[] {
  const read = (path: string) => {
    try {
      return readFileSync(path, 'latin1')
    } catch {
      return ''
    }
  }
  const children = read(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? []
  return children.filter((child) => read(`/proc/${child}/cmdline`).includes(`/${fileName}`)).map(Number)
}
