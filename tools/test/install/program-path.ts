// Makes a PATH for an installation: with another Node, or without some programs of this machine.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readdirSync, symlinkSync } from 'node:fs'
import { delimiter, join } from 'node:path'

const nodeVersions = { 22: '22.24.0', 24: '24.23.0', 26: '26.10.0' }
export const compilers = /^(.*-)?(g\+\+|gcc|c\+\+|cc|clang|clang\+\+|make)(-\d+)?$/

/** Installs a Node from npm and returns its folder, which has bin/ and include/. Call it in a test. */
export async function installNode(major: keyof typeof nodeVersions): Promise<string> {
  const name = `node-${process.platform}-${process.arch}`
  const folder = temporaryDirectory()
  const args = ['install', '--no-audit', '--no-fund', '--prefix', folder, `${name}@${nodeVersions[major]}`]
  const { exitCode, stderr } = await runProgram('npm', args, { cwd: folder, limitMs: 10 * 60_000 })
  if (exitCode !== 0) throw new Error(stderr)
  return join(folder, 'node_modules', name)
}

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
