import { expect } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { readManifest } from '../../setup/workspace.mjs'
import { tryEverything } from './photo-round-trip.js'
import { libraryNames } from './served-repository.js'
import { tryStartBackpack, tryStartCommand } from './server-round-trip.js'
import type { UserProject } from './user-project.js'

/** Uses every library and command of a project that has installed Backpack from its repository. */
export async function tryRootPackage(project: UserProject): Promise<void> {
  await tryEverything(project, libraryNames)
  await tryStartCommand(project)
  await tryStartBackpack(project, 'backpack/server')
  for (const command of Object.keys(readManifest(workspaceRoot).bin ?? {})) {
    expect(await project.run(command, '--help')).toContain(command)
  }
}
