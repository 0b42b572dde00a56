import { readdirSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'

/** The processes that have an index of this store open, of those with the given pids or of all. */
export function workersOf(
  path: string,
  pids: readonly (number | string)[] = readdirSync('/proc'),
  index = 'names',
): number[] {
  const lock = join(path, index, 'level/LOCK')
  const isWorker = (pid: number | string) =>
    ifThere(() => readdirSync(`/proc/${pid}/fd`))?.some(
      (fd) => ifThere(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) === lock,
    )
  return pids.filter(isWorker).map(Number)
}

function ifThere<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
