// The packed packages on newer versions of Node than the one that runs the tests.
// @module-tag zookeeper
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { delimiter, join } from 'node:path'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { packPublished } from '../../setup/pack-published.mjs'
import { npm11 } from './package-managers.js'
import { scopedNames, tryEverything } from './photo-round-trip.js'
import { installNode } from './program-path.js'
import { UserProject } from './user-project.js'

const folder = commonTemporaryDirectory()
let tarballs: string[] = []

beforeAll(async () => {
  tarballs = (await packPublished(folder)).map(({ path }) => path)
})

test.each([22, 24] as const)('on Node %i they work with the model in ZooKeeper', async (major) => {
  const { project, node } = await installOn(major)
  await project.manage('rebuild', 'zookeeper', `--nodedir=${node}`)
  const ensemble = await ZooKeeperEnsemble.start()
  onTestFinished(() => ensemble.close())
  await tryEverything(project, scopedNames, { zookeeper: ensemble.connectString, root: '/backpack' })
})

test('on Node 26 they work with the model in a file', async () => {
  await tryEverything((await installOn(26)).project, scopedNames)
})

async function installOn(major: Parameters<typeof installNode>[0]) {
  const node = await installNode(major)
  const path = [join(node, 'bin'), process.env['PATH']].join(delimiter)
  const project = await UserProject.create({ manager: npm11, path })
  await project.add(...tarballs)
  expect(await project.runModule('version.mjs', 'console.log(process.version)')).toContain(`v${major}.`)
  return { project, node }
}
