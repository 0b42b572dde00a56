// Checks what npm users get, without installing it. tools/test/install does that.
import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { builtinModules } from 'node:module'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { publint } from 'publint'
import { expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { deriveRootPackage } from '../../setup/root-package.mjs'
import { findTool, listPackages, readManifest, type Manifest } from '../../setup/workspace.mjs'
import { consumer, consumerOptions } from './consumer.js'

const run = promisify(execFile)
const published = listPackages().filter((each) => each.published)
const packageName = /^(@[\w.-]+\/)?[\w.-]+/

test.each(published)('$name imports only what it depends on', ({ folder }) => {
  const { dependencies, optionalDependencies } = readManifest(folder)
  const allowed = new Set([...builtinModules, ...Object.keys({ ...dependencies, ...optionalDependencies })])
  const dist = join(folder, 'dist')
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(js|d\.ts)$/.test(name),
  )
  const imported = files.flatMap((name) => [
    ...readFileSync(join(dist, name), 'utf8').matchAll(
      /^(?:import|export)\b[^'"\n=:<(]*['"](?!node:)([^.'"][^'"]*)['"]/gm,
    ),
  ])
  expect(files).toContain('index.d.ts')
  expect(imported.length).toBeGreaterThan(0)
  const names = imported.map(([, specifier = '']) => packageName.exec(specifier)?.[0] ?? specifier)
  expect(names.filter((name) => !allowed.has(name))).toEqual([])
})

test.each(published)('publint finds nothing in $name', async ({ folder }) => {
  expect((await publint({ pkgDir: folder, strict: true, pack: false })).messages).toEqual([])
})

test('the declarations compile in a strict project', async () => {
  const project = temporaryDirectory()
  const scope = join(project, 'node_modules', '@backpack')
  mkdirSync(scope, { recursive: true })
  for (const { name, folder } of published) symlinkSync(folder, join(project, 'node_modules', name))
  symlinkSync(join(workspaceRoot, 'tools', 'node_modules', '@types'), join(project, 'node_modules', '@types'))
  writeFileSync(join(project, 'consumer.ts'), consumer)
  const { stdout } = await run(findTool('tsc'), [...consumerOptions, 'consumer.ts'], {
    cwd: project,
  })
  expect(stdout).toBe('')
})

test('the root package repeats the commands and dependencies of all: `npm run lock` brings it up to date', () => {
  const root = readManifest(workspaceRoot)
  const derived = deriveRootPackage()
  expect(root).toMatchObject(derived)
  const { bin, packageManager: _, ...ranges } = derived
  const lockfile = readFileSync(join(workspaceRoot, 'package-lock.json'), 'utf8')
  const locked = (JSON.parse(lockfile) as { packages: Record<string, Manifest> }).packages['']
  expect(locked).toMatchObject(ranges)
  expect(Object.keys(locked?.bin ?? {})).toEqual(Object.keys(bin))
})

test("the store's package has the description of the server's commands, but not their code", () => {
  const bundledIn = (name: string) => {
    const dist = join(workspaceRoot, 'packages', name, 'dist')
    const files = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((file) =>
      file.endsWith('.js'),
    )
    const comments = files.flatMap((file) => [
      ...readFileSync(join(dist, file), 'utf8').matchAll(/^\/\/ \.\.\/([\w-]+\/src\/[\w-]+)/gm),
    ])
    const folders = new Set(comments.map(([, folder = '']) => folder))
    return [...folders].filter((folder) => /^(server|store|coordinator|replicator)\//.test(folder))
  }
  expect(bundledIn('store')).toEqual(['server/src/cli', 'server/src/options'])
  expect(bundledIn('replicator')).toEqual([])
})
