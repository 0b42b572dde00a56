// The `prepare` script of the root package. A package manager runs it when it installs Backpack from its repository, in a clone
// that has tsup, but neither pnpm nor turbo. In the workspace it runs after `pnpm install`, and for `npx backpack`.

import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { buildWorkspace, findTool, listPackages } from '../setup/workspace.mjs'

// The bootstrap script is installing. The command that follows builds what it needs.
if (process.env['BACKPACK_SETUP'] !== undefined) process.exit(0)

if (existsSync(findTool('turbo'))) await buildWorkspace()
else {
  for (const { folder } of listPackages().filter((each) => each.published)) {
    execFileSync(findTool('tsup'), { cwd: folder, stdio: 'inherit' })
  }
}
