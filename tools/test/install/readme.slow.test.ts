// The one installation that continuous integration makes. The *.release.test.ts files beside it have the other ways to install.
// @module-tag curl
// @module-tag openssl
// @module-tag s3-clients
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { beforeAll, test } from 'vitest'
import { npm11 } from './package-managers.js'
import { followQuickStart, followReadme, installAsReadmeSays } from './readme.js'
import { tryRootPackage } from './root-package.js'
import { serveRepository } from './served-repository.js'
import { UserProject } from './user-project.js'

const repository = serveRepository()
const scratch = commonTemporaryDirectory()
let project: UserProject

beforeAll(async () => {
  project = await UserProject.create({ manager: npm11, scratch })
})

// The installation builds three packages and compiles the ZooKeeper client, which takes about a minute on an idle machine.
// It is a test of its own, so that the other steps do not count against its time limit. The other tests use its result.
test('npm installs Backpack as the README says', () => installAsReadmeSays(project, repository))

test('the examples of the README work', () => followReadme(project))

test('the quick start works', () => followQuickStart(project))

test('every library and command works', () => tryRootPackage(project))
