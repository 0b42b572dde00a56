// Installs Backpack from the address of its repository, with several package managers and versions of Node.
// @module-tag chromium
// @module-tag curl
// @module-tag openssl
import { findCommand } from '@backpack/test-cluster/page-commands'
import { expect, test } from 'vitest'
import { npm10, npm11, npm12, pnpm10, yarn1 } from './package-managers.js'
import { tryRootPackage } from './root-package.js'
import { compilers, programsWithout } from './program-path.js'
import { followReadmeInClone } from './readme.js'
import { serveRepository } from './served-repository.js'
import { UserProject } from './user-project.js'

const repository = serveRepository()

test('in a fresh clone, npm start takes a photo, resizes it and shows it in the console', () =>
  followReadmeInClone(repository))

test('npm 11 installs every library and command as the manual says', async () => {
  const project = await UserProject.create({ manager: npm11 })
  const command = findCommand('start/install.md', 'BACKPACK_GIT_URL')
  await project.typeInstall(command, { BACKPACK_GIT_URL: repository.url })
  await tryRootPackage(project)
})

test.each([pnpm10, npm10, yarn1])('$title installs every library and command', async (manager) => {
  const project = await UserProject.create({ manager })
  await project.addRepository(repository)
  await tryRootPackage(project)
})

test.each([npm12, npm11])(
  'without a compiler $title installs all but the ZooKeeper client',
  async (manager) => {
    const path = programsWithout(compilers)
    const project = await UserProject.create({ manager, path })
    await project.addRepository(repository)
    await tryRootPackage(project)
    await expect(project.runModule('client.cjs', "require('zookeeper')")).rejects.toThrow('zookeeper')
  },
)
