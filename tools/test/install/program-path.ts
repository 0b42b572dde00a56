// Makes a PATH for an installation without some programs of this machine.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readdirSync, symlinkSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export const compilers = /^(.*-)?(g\+\+|gcc|c\+\+|cc|clang|clang\+\+|make)(-\d+)?$/

/** Makes a folder with links to every program on PATH except those that match. Call it in a test. */
export function programsWithout(names: RegExp): string {
  const folder = temporaryDirectory()
  for (const each of (process.env['PATH'] ?? '').split(delimiter).filter((path) => existsSync(path))) {
    for (const name of readdirSync(each).filter((program) => !names.test(program))) {
      if (!existsSync(join(folder, name))) symlinkSync(join(each, name), join(folder, name))
    }
  }
  return folder
}
