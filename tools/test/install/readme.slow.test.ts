// The one installation that continuous integration makes. The *.release.test.ts files beside it have the other ways to install.
// @module-tag curl
// @module-tag openssl
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { beforeAll, test } from 'vitest'
import { npm11 } from './package-managers.js'
import { followQuickStart, followReadme, installAsReadmeSays } from './readme.js'
import { tryRootPackage } from './root-package.js'
import { serveRepository } from './served-repository.js'
import { installMsMax, UserProject } from './user-project.js'

const repository = serveRepository()
const scratch = commonTemporaryDirectory()
let project: UserProject

beforeAll(async () => {
  project = await UserProject.create({ manager: npm11, scratch })
})

// The installation builds three packages and compiles the ZooKeeper client, which takes about a minute on an idle machine.
// The other tests use its result.
test('npm installs Backpack as the README says', () => installAsReadmeSays(project, repository), installMsMax)

test('the examples of the README work', () => followReadme(project))

test('the quick start works', () => followQuickStart(project))

test('every library and command works', () => tryRootPackage(project))
