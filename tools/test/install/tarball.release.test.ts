// The tarball of a release, installed with the commands of the manual.
import { findCommand, readPage } from '@backpack/test-cluster/page-commands'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { copyFileSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { packRelease } from '../../setup/pack-published.mjs'
import { readManifest } from '../../setup/workspace.mjs'
import { npm10, npm11, type PackageManager, pnpm10, yarn1, yarn4Modules } from './package-managers.js'
import { tryRootPackage } from './root-package.js'
import { photo, tryStartCommand } from './server-round-trip.js'
import { UserProject } from './user-project.js'

const folder = commonTemporaryDirectory()
const installLine = findCommand('start/install.md', 'npm install ./')
const download = installLine.replace('npm install ', '')
let tarball = ''

beforeAll(async () => {
  tarball = await packRelease(folder)
})

test('in a project it builds nothing, and every library and command works', async () => {
  const project = await projectWithDownload(npm11)
  await project.typeInstall(`${installLine} --foreground-scripts > install.log`, {})
  const log = readFileSync(join(project.directory, 'install.log'), 'utf8')
  // The script of classic-level only checks that its prebuilt binary loads.
  expect(log.match(/(?<=^> )\S+(?=@\d)/gm)).toEqual(['classic-level'])
  expect(existsSync(join(project.directory, 'node_modules/classic-level/build'))).toBe(false)
  await tryRootPackage(project)
})

test('a global installation lists and resizes a photo', async () => {
  const project = await projectWithDownload(npm10)
  const npm_config_prefix = join(project.directory, 'global')
  await project.typeInstall(findCommand('start/install.md', '--global'), { npm_config_prefix })
  const { server, stop } = project.startTyped('global/bin/backpack start ./data --port 0')
  const [, endpoint] = await server.printed(/^Serving \S+ at (http:\S+) /m)
  const url = (path: string) => new URL(path, endpoint)
  await fetch(url('/photos/fish.jpg'), { method: 'PUT', body: readFileSync(photo) })
  const thumbnail = await fetch(url('/photos/fish.jpg?w=40&fm=png'))
  expect(Buffer.from(await thumbnail.arrayBuffer()).readUInt32BE(16)).toBe(40)
  expect(await (await fetch(url('/photos?list-type=2'))).text()).toContain('<Key>fish.jpg</Key>')
  await stop()
})

test('it has the program of the unit, and every file that the deployment guides use', async () => {
  const project = await projectWithDownload(npm11)
  const page = 'server/deployment.md'
  const install = findCommand(page, '--prefix /opt/').replace('packed/release/', '')
  await project.typeInstall(install.replace('/opt/', '"$PWD"/opt/'), {})
  const installed = join(project.directory, 'opt/backpack-1/node_modules/backpack')
  const pages = [page, 'server/docker.md', 'machines/cluster.md']
  const commands = pages.flatMap((name) => [...readPage(name).values()].flat())
  const files = commands.join(' ').match(/\bdocs\/\w+\/\w[\w.-]*/g) ?? []
  expect(files).toContain('docs/systemd/backpack.service')
  expect(files.filter((file) => !existsSync(join(installed, file)))).toEqual([])

  const version = await project.type('opt/backpack-1/node_modules/.bin/backpack --version')
  expect(version).toContain(readManifest(workspaceRoot).version)
})

test.each([pnpm10, yarn1, yarn4Modules])('$title installs it, and the server runs', async (manager) => {
  const project = await projectWithDownload(manager)
  await project.manage(...manager.add, `backpack@file:${download}`)
  await tryStartCommand(project)
})

async function projectWithDownload(manager: PackageManager): Promise<UserProject> {
  const project = await UserProject.create({ manager })
  copyFileSync(tarball, join(project.directory, download))
  return project
}
