// The one installation that continuous integration makes. The *.release.test.ts files beside it have the other ways to install.
// @module-tag curl
// @module-tag openssl
// @module-tag s3-clients
import { test } from 'vitest'
import { npm11 } from './package-managers.js'
import { followQuickStart, followReadme } from './readme.js'
import { tryRootPackage } from './root-package.js'
import { serveRepository } from './served-repository.js'
import { UserProject } from './user-project.js'

const repository = serveRepository()

test('npm installs every library and command as the README says, and the quick start works', async () => {
  const project = await UserProject.create({ manager: npm11 })
  await followReadme(project, repository)
  await followQuickStart(project)
  await tryRootPackage(project)
})
