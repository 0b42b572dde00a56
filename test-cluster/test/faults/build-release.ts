import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolder } from '../../src/cluster/workspace-programs.js'

/** Builds a release once, from the history of this repository, and returns its folder. BACKPACK_FORMER_WORKSPACE names a built one. */
export function buildRelease(commit: string): string {
  const given = process.env['BACKPACK_FORMER_WORKSPACE']
  if (given !== undefined) return given
  // Below node_modules, the build of 1.2.0 would take its own packages for dependencies.
  const folder = join(workspaceFolder(), '.cache', `release-${commit}`)
  const run = (cwd: string, program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] })
  if (!existsSync(folder)) run(workspaceFolder(), 'git', 'clone', '--quiet', '--no-checkout', '.', folder)
  run(folder, 'git', 'checkout', '--quiet', commit)
  run(folder, 'npm', 'run', 'build')
  return folder
}
