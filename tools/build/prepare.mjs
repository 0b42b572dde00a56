// The `prepare` script of the root package. A package manager runs it when it installs Backpack from its repository, in a clone
// that has tsup, but neither pnpm nor turbo. In the workspace it runs after `pnpm install`, and for `npx backpack`.

import { execFileSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceRoot } from '../setup/commands.mjs'
import { buildWorkspace, findTool, findToolScript, listPackages } from '../setup/workspace.mjs'

// The bootstrap script is installing. The command that follows builds what it needs.
if (process.env['BACKPACK_SETUP'] !== undefined) process.exit(0)

// npm runs this script twice in its temporary clone: after it has installed the build tools there, and before it packs.
const builtMarker = join(workspaceRoot, 'node_modules', '.backpack-built')

if (existsSync(findTool('turbo'))) await buildWorkspace()
else if (!existsSync(builtMarker)) {
  for (const { folder } of listPackages().filter((each) => each.published)) {
    execFileSync(process.execPath, [findToolScript('tsup')], { cwd: folder, stdio: 'inherit' })
  }
  // npm sets this variable only for such a clone. In any other, the sources may change before the next run.
  if (process.env['_PACOTE_NO_PREPARE_'] !== undefined) writeFileSync(builtMarker, '')
}
