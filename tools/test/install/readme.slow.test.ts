// The one installation that continuous integration makes. The *.release.test.ts files beside it have the other ways to install.
// @module-tag curl
// @module-tag openssl
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { beforeAll, test } from 'vitest'
import { npm11 } from './package-managers.js'
import { followQuickStart, followReadme, installAsReadmeSays } from './readme.js'
import { tryRootPackage } from './root-package.js'
import { installMsMax, UserProject } from './user-project.js'

const scratch = commonTemporaryDirectory()
let project: UserProject

beforeAll(async () => {
  project = await UserProject.create({ manager: npm11, scratch })
})

// The other tests use this installation.
test('npm installs Backpack as the README says', () => installAsReadmeSays(project), installMsMax)

test('the examples of the README work', () => followReadme(project))

test('the quick start works', () => followQuickStart(project))

test('every library and command works', () => tryRootPackage(project))
