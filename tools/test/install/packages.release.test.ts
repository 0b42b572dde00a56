// The packages of `npm run pack`, installed together and alone, by their own names and without the scope.
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { packPublished, type Tarball } from '../../setup/pack-published.mjs'
import { findTool, readManifest } from '../../setup/workspace.mjs'
import { consumer, consumerOptions } from '../pack/consumer.js'
import { npm10, npm11, pnpm10, yarn1, yarn4Modules, yarn4PlugAndPlay } from './package-managers.js'
import {
  type LibraryNames,
  scopedNames as scoped,
  tryEverything,
  tryStoreCommands,
  tryStoreLibrary,
} from './photo-round-trip.js'
import { compilers, programsWithout } from './program-path.js'
import { tryStartBackpack, tryStartCommand } from './server-round-trip.js'
import { UserProject } from './user-project.js'

const folder = commonTemporaryDirectory()
const plain = { store: 'backpack', coordinator: 'backpack-coordinator', replicator: 'backpack-replicator' }
let tarballs: Tarball[] = []

beforeAll(async () => {
  tarballs = await packPublished(folder)
})

test.each([
  { manager: npm10, names: plain },
  { manager: pnpm10, names: scoped },
  { manager: yarn1, names: plain },
  { manager: yarn4Modules, names: plain },
  { manager: npm10, names: scoped },
  { manager: pnpm10, names: plain },
])('$manager.title installs $names.store and the others together', async (example) => {
  const project = await UserProject.create(example)
  await project.add(...specsOf(example.names))
  await tryEverything(project, example.names)
  await tryStartCommand(project)
  if (example.manager === pnpm10) await tryStartBackpack(project, `${example.names.coordinator}/server`)
})

// Yarn's own file functions cannot sync, and the queue in files needs that. docs/appendix/packages.md says so.
test("with Plug'n'Play a store takes a photo and returns it", async () => {
  const project = await UserProject.create({ manager: yarn4PlugAndPlay })
  await project.add(...specsOf(plain).filter((spec) => spec.startsWith('backpack@')))
  await tryStoreCommands(project)
  await tryStoreLibrary(project, plain)
})

test.each([scoped.store, scoped.coordinator, scoped.replicator])('%s works alone', async (name) => {
  const project = await UserProject.create({ manager: npm10 })
  await project.add(...specsOf(scoped).filter((spec) => spec.startsWith(`${name}@`)))
  const { bin = {} } = readManifest(join(project.directory, 'node_modules', name))
  for (const command of Object.keys(bin)) expect(await project.run(command, '--help')).toContain(command)
  const module = `console.log(Object.keys(await import('${name}')).length > 0)`
  expect((await project.runModule('import.mjs', module)).trim()).toBe('true')
  if (name === scoped.coordinator) await tryStartBackpack(project, `${name}/server`)
  if (name !== scoped.store) return
  expect(await project.run('backpack', 'start', '--help')).toContain('--tls-cert')
  // An unrelated package must not be taken for the coordinator.
  mkdirSync(join(project.directory, 'node_modules/backpack-coordinator/dist/cli'), { recursive: true })
  project.write('node_modules/backpack-coordinator/package.json', '{ "name": "unrelated" }')
  project.write('node_modules/backpack-coordinator/dist/cli/server-work.js', "throw new Error('loaded')")
  await expectMissing(project, scoped.coordinator)
  await expectMissing(project, scoped.coordinator, ['key', 'list'])
  await project.add(...specsOf(scoped).filter((spec) => spec.startsWith(`${scoped.coordinator}@`)))
  await tryStartCommand(project)
})

test('without a compiler the server runs, and the declarations compile with those of the dependencies', async () => {
  const path = programsWithout(compilers)
  const project = await UserProject.create({ manager: npm11, path })
  // With the scripts of the dependencies, as a user installs them.
  await project.manage(...npm11.add, ...tarballs.map((each) => each.path), '@types/node@26')
  project.write('consumer.ts', consumer)
  const { exitCode, stdout } = await runProgram(findTool('tsc'), [...consumerOptions, 'consumer.ts'], {
    cwd: project.directory,
  })
  expect([exitCode, stdout]).toEqual([0, ''])
  await tryStartCommand(project)
  await tryStartBackpack(project, '@backpack/coordinator/server')
})

test('arethetypeswrong finds nothing', async () => {
  for (const { path } of tarballs) {
    const { exitCode, stdout } = await runProgram(findTool('attw'), [
      path,
      '--profile',
      'esm-only',
      '--no-emoji',
    ])
    // Its exit code is 1 when an ESM or bundled project would have a problem.
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('OK (ESM)')])
  }
})

async function expectMissing(
  project: UserProject,
  name: string,
  args = ['start', './data', '--port', '0'],
): Promise<void> {
  const server = project.start('backpack', ...args)
  await server.ended()
  expect([server.exitCode, server.stderr]).toEqual([1, expect.stringContaining(`${name} is not installed`)])
  expect(server.stderr).toContain('install the tarballs')
  expect(server.stderr).not.toMatch(/^ +at /m)
  expect(existsSync(join(project.directory, 'data'))).toBe(false)
}

function specsOf(names: LibraryNames): string[] {
  return tarballs.map(({ name, plainName, path }) => {
    return `${names === plain ? plainName : name}@file:${path}`
  })
}
