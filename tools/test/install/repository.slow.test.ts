// Installs Backpack from the address of its repository, as the README says. The long form tries more package managers.
// @module-tag chromium
// @module-tag curl
// @module-tag openssl
// @module-tag s3-clients
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { delimiter, join } from 'node:path'
import { expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { readManifest } from '../../setup/workspace.mjs'
import { npm10, npm11, npm12, pnpm10, yarn1 } from './package-managers.js'
import { tryEverything } from './photo-round-trip.js'
import { compilers, installNode, programsWithout } from './program-path.js'
import { followQuickStart, followReadme, followReadmeInClone } from './readme.js'
import { tryStartBackpack, tryStartCommand } from './server-round-trip.js'
import { libraryNames, serveRepository } from './served-repository.js'
import { UserProject } from './user-project.js'

const repository = serveRepository()

test('in a fresh clone, npm start takes a photo, resizes it and shows it in the console', () =>
  followReadmeInClone(repository))

test.each([npm11, pnpm10, ...(fullFaults ? [npm10, yarn1] : [])])(
  '$title installs every library and command',
  async (manager) => {
    const project = await UserProject.create({ manager })
    if (manager === npm11) {
      await followReadme(project, repository)
      await followQuickStart(project)
    } else await project.addRepository(repository)
    await tryEverything(project, libraryNames)
    await tryStartCommand(project)
    await tryStartBackpack(project, 'backpack/server')
    for (const command of Object.keys(readManifest(workspaceRoot).bin ?? {})) {
      expect(await project.run(command, '--help')).toContain(command)
    }
  },
)

test.each([npm12, ...(fullFaults ? [npm11] : [])])(
  'on Node 26 and without a compiler $title installs all but the ZooKeeper client',
  async (manager) => {
    const path = [join(await installNode(26), 'bin'), programsWithout(compilers)].join(delimiter)
    const project = await UserProject.create({ manager, path })
    await project.addRepository(repository)
    await tryEverything(project, libraryNames)
    await tryStartCommand(project)
    await tryStartBackpack(project, 'backpack/server')
    expect(await project.runModule('version.mjs', 'console.log(process.version)')).toMatch(/^v26\./)
    await expect(project.runModule('client.cjs', "require('zookeeper')")).rejects.toThrow('zookeeper')
  },
)
